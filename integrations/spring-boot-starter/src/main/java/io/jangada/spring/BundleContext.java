package io.jangada.spring;

import java.security.GeneralSecurityException;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;

/** Creates a TLS context that follows an SSL bundle. */
final class BundleContext {
    private BundleContext() {}

    static SSLContext of(String property, String name, BeanFactory beans) {
        SslBundles bundles = beans.getBean(SslBundles.class);
        try {
            SSLContext context = bundles.getBundle(name).createSslContext();
            if (bundles.getBundle(name).getOptions().isSpecified()) {
                throw BuilderSettings.invalid(
                        property, name, "The options of a bundle would have no effect. Use a bundle without options");
            }
            Consumer<SslBundle> update = bundle -> {
                // Without a truststore, each certificate of a public authority would be accepted.
                if (bundle.getStores().getKeyStore() == null
                        || bundle.getStores().getTrustStore() == null) {
                    throw BuilderSettings.invalid(property, name, "Give the bundle a keystore and a truststore");
                }
                try {
                    SslManagerBundle managers = bundle.getManagers();
                    context.init(managers.getKeyManagers(), managers.getTrustManagers(), null);
                } catch (GeneralSecurityException e) {
                    throw BuilderSettings.invalid(property, name, "Check the keys of the bundle: " + e);
                }
            };
            update.accept(bundles.getBundle(name));
            bundles.addBundleUpdateHandler(name, update);
            return context;
        } catch (NoSuchSslBundleException e) {
            throw BuilderSettings.invalid(property, name, "No bundle has this name. Define it in spring.ssl.bundle");
        }
    }
}
