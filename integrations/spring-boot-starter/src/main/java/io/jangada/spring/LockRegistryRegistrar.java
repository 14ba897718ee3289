package io.jangada.spring;

import io.jangada.coordination.Coordination;
import io.jangada.coordination.FencedLock;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Adds a {@code LockRegistry} with the locks of the {@link Coordination}. The interface has a type parameter only since
 * Spring Integration 7, and reflection fails on a signature with the wrong number. So no class or method names it.
 */
final class LockRegistryRegistrar implements ImportBeanDefinitionRegistrar {
    private static final String NAME = "jangadaLockRegistry";

    private final ConfigurableListableBeanFactory beans;

    LockRegistryRegistrar(BeanFactory beans) {
        this.beans = (ConfigurableListableBeanFactory) beans;
    }

    @Override
    public void registerBeanDefinitions(AnnotationMetadata importer, BeanDefinitionRegistry registry) {
        RootBeanDefinition definition = new RootBeanDefinition(LockRegistry.class);
        definition.setInstanceSupplier(() -> {
            NamedBeanHolder<Coordination> coordination = beans.resolveNamedBean(Coordination.class);
            // Spring then closes the Coordination after the users of the registry.
            beans.registerDependentBean(coordination.getBeanName(), NAME);
            return lockRegistry(coordination.getBeanInstance());
        });
        definition.setPrimary(true);
        registry.registerBeanDefinition(NAME, definition);
        if (LockRegistry.class.getTypeParameters().length > 0) {
            registry.registerBeanDefinition(
                    "jangadaDistributedLockRegistry", DistributedLockAdapter.registryOver(NAME, beans));
        }
    }

    private static Object lockRegistry(Coordination coordination) {
        LockRegistry<FencedLock> locks = key -> {
            if (key instanceof String name) {
                return coordination.lock(LockNames.of(name));
            }
            throw new IllegalArgumentException("The key of a lock is " + key + ", which is no String. Pass a text that"
                    + " is equal on all instances");
        };
        return locks;
    }
}
