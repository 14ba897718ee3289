package io.jangada.spring;

import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The list of members, which replaces jangada.id and jangada.members.
 *
 * @param members Addresses (host:port) of the members, the same on all instances.
 * @param self Address (host:port) of this instance. The default is the listed one that belongs to this machine.
 * @param remove Addresses (host:port) whose members leave the group. Omit them from the members.
 * @param recover Recovery code of the instance that continues alone after the loss of a quorum. Can lose commands.
 * @param moved Whether the configured addresses replace those that the group has stored.
 * @param skipEntries Codes of committed commands that stop all members, from their error. The group skips them.
 */
@ConfigurationProperties(prefix = GroupProperties.PREFIX, ignoreUnknownFields = false)
record GroupProperties(
        @DefaultValue List<String> members,
        @DefaultValue("") String self,
        @DefaultValue List<String> remove,
        @DefaultValue("") String recover,
        @DefaultValue("false") boolean moved,
        @DefaultValue("") String skipEntries) {
    static final String PREFIX = "jangada-group";
    static final String MEMBERS = PREFIX + ".members";
}
