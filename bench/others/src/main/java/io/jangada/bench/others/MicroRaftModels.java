package io.jangada.bench.others;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.CollectionSerializer;
import com.esotericsoftware.kryo.util.DefaultInstantiatorStrategy;
import io.jangada.bench.group.CommandCount;
import io.microraft.RaftEndpoint;
import io.microraft.model.impl.groupop.DefaultUpdateRaftGroupMembersOpOrBuilder;
import io.microraft.model.impl.log.DefaultLogEntryOrBuilder;
import io.microraft.model.impl.log.DefaultRaftGroupMembersViewOrBuilder;
import io.microraft.model.impl.log.DefaultSnapshotChunkOrBuilder;
import io.microraft.model.impl.message.DefaultAppendEntriesFailureResponseOrBuilder;
import io.microraft.model.impl.message.DefaultAppendEntriesRequestOrBuilder;
import io.microraft.model.impl.message.DefaultAppendEntriesSuccessResponseOrBuilder;
import io.microraft.model.impl.message.DefaultInstallSnapshotRequestOrBuilder;
import io.microraft.model.impl.message.DefaultInstallSnapshotResponseOrBuilder;
import io.microraft.model.impl.message.DefaultPreVoteRequestOrBuilder;
import io.microraft.model.impl.message.DefaultPreVoteResponseOrBuilder;
import io.microraft.model.impl.message.DefaultTriggerLeaderElectionRequestOrBuilder;
import io.microraft.model.impl.message.DefaultVoteRequestOrBuilder;
import io.microraft.model.impl.message.DefaultVoteResponseOrBuilder;
import io.microraft.model.impl.persistence.DefaultRaftEndpointPersistentStateOrBuilder;
import io.microraft.model.impl.persistence.DefaultRaftTermPersistentStateOrBuilder;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStoreSerializer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.objenesis.strategy.StdInstantiatorStrategy;

/**
 * Converts the objects of MicroRaft to bytes and back, for its network and its store. MicroRaft leaves that to its
 * users. Not thread-safe.
 */
final class MicroRaftModels implements RaftStoreSerializer {
    private static final int FIRST_BYTES = 4_096;

    private static final List<Class<?>> MODELS = List.of(
            DefaultAppendEntriesFailureResponseOrBuilder.class,
            DefaultAppendEntriesRequestOrBuilder.class,
            DefaultAppendEntriesSuccessResponseOrBuilder.class,
            DefaultInstallSnapshotRequestOrBuilder.class,
            DefaultInstallSnapshotResponseOrBuilder.class,
            DefaultLogEntryOrBuilder.class,
            DefaultPreVoteRequestOrBuilder.class,
            DefaultPreVoteResponseOrBuilder.class,
            DefaultRaftEndpointPersistentStateOrBuilder.class,
            DefaultRaftGroupMembersViewOrBuilder.class,
            DefaultRaftTermPersistentStateOrBuilder.class,
            DefaultSnapshotChunkOrBuilder.class,
            DefaultTriggerLeaderElectionRequestOrBuilder.class,
            DefaultUpdateRaftGroupMembersOpOrBuilder.class,
            DefaultVoteRequestOrBuilder.class,
            DefaultVoteResponseOrBuilder.class,
            MicroRaftNode.Member.class,
            byte[].class,
            CommandCount.Snapshot.class);

    private final Kryo kryo = new Kryo();
    private final Output output = new Output(FIRST_BYTES, -1);

    MicroRaftModels() {
        // Before the defaults: lists and sets of all kinds arrive as an ArrayList.
        kryo.addDefaultSerializer(Collection.class, new CollectionSerializer<Collection<Object>>() {
            @Override
            protected Collection<Object> create(
                    Kryo unused, Input input, Class<? extends Collection<Object>> type, int size) {
                return new ArrayList<>(size);
            }
        });
        kryo.setInstantiatorStrategy(new DefaultInstantiatorStrategy(new StdInstantiatorStrategy()));
        kryo.setRegistrationRequired(false);
        MODELS.forEach(kryo::register);
    }

    byte[] bytes(Object model) {
        output.reset();
        kryo.writeClassAndObject(output, model);
        return output.toBytes();
    }

    Object model(byte[] bytes) {
        return kryo.readClassAndObject(new Input(bytes));
    }

    @Override
    public Serializer<RaftGroupMembersView> raftGroupMembersViewSerializer() {
        return serializer(RaftGroupMembersView.class);
    }

    @Override
    public Serializer<RaftEndpoint> raftEndpointSerializer() {
        return serializer(RaftEndpoint.class);
    }

    @Override
    public Serializer<LogEntry> logEntrySerializer() {
        return serializer(LogEntry.class);
    }

    @Override
    public Serializer<SnapshotChunk> snapshotChunkSerializer() {
        return serializer(SnapshotChunk.class);
    }

    @Override
    public Serializer<RaftEndpointPersistentState> raftEndpointPersistentStateSerializer() {
        return serializer(RaftEndpointPersistentState.class);
    }

    @Override
    public Serializer<RaftTermPersistentState> raftTermPersistentState() {
        return serializer(RaftTermPersistentState.class);
    }

    private <T> Serializer<T> serializer(Class<T> type) {
        return new Serializer<>() {
            @Override
            public byte[] serialize(T element) {
                return bytes(element);
            }

            @Override
            public T deserialize(byte[] element) {
                return type.cast(model(element));
            }
        };
    }
}
