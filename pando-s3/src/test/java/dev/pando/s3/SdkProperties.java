package dev.pando.s3;

import java.util.Properties;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Sets system properties for one test, and restores them afterwards. */
final class SdkProperties implements AfterEachCallback {
    private final Properties original = (Properties) System.getProperties().clone();

    void set(String name, Object value) {
        System.setProperty(name, value.toString());
    }

    void clearCredentials() {
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
    }

    @Override
    public void afterEach(ExtensionContext context) {
        System.getProperties().keySet().removeIf(name -> name.toString().startsWith("aws."));
        System.getProperties().putAll(original);
    }
}
