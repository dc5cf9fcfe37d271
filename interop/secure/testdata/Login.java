import java.io.File;
import java.io.FileReader;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.security.oauthbearer.JwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredJws;
import org.apache.kafka.common.security.token.delegation.DelegationToken;

/** Connects with each file of settings, and prints a line for each. */
public class Login {
    /** Accepts tokens without a signature, which the broker of the tests requires. */
    public static class Unsigned implements JwtValidator {
        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public OAuthBearerToken validate(String token) {
            return new OAuthBearerUnsecuredJws(token, "sub", "scope");
        }
    }

    /** Writes the key of client.p12 with a password of its own, which keytool refuses to do. */
    static void protectKey() throws Exception {
        char[] outer = "store-password".toCharArray();
        KeyStore store = KeyStore.getInstance(new File("client.p12"), outer);
        KeyStore.Entry entry = store.getEntry("client", new KeyStore.PasswordProtection(outer));
        char[] inner = "key-password".toCharArray();
        store.setEntry("client", entry, new KeyStore.PasswordProtection(inner));
        try (OutputStream out = Files.newOutputStream(Path.of("own.p12"))) {
            store.store(out, outer);
        }
        String scheme = "PBEWithSHA1AndDESede";
        Cipher cipher = Cipher.getInstance(scheme);
        cipher.init(Cipher.ENCRYPT_MODE, SecretKeyFactory.getInstance(scheme).generateSecret(new PBEKeySpec(inner)));
        byte[] key = cipher.doFinal(store.getKey("client", inner).getEncoded());
        String text = Base64.getMimeEncoder().encodeToString(new EncryptedPrivateKeyInfo(cipher.getParameters(), key).getEncoded());
        String label = " ENCRYPTED PRIVATE KEY-----\n";
        Files.writeString(Path.of("3des.pem"), "-----BEGIN" + label + text + "\n-----END" + label + Files.readString(Path.of("client.pem")));
    }

    public static void main(String[] files) throws Exception {
        protectKey();
        for (String file : files) {
            Properties settings = new Properties();
            settings.load(new FileReader(file));
            settings.put("sasl.oauthbearer.jwt.validator.class", Unsigned.class);
            try (Admin admin = Admin.create(settings)) {
                admin.describeCluster().clusterId().get();
                System.out.println("connected " + file);
                if (file.startsWith("SCRAM")) {
                    DelegationToken token = admin.createDelegationToken().delegationToken().get();
                    String options = "username=\"" + token.tokenInfo().tokenId() + "\" password=\"" + token.hmacAsBase64String() + "\"";
                    Files.writeString(Path.of("delegation"), options);
                    // The controller has created the token, and the broker only accepts it once it has read that record.
                    while (admin.describeDelegationToken().delegationTokens().get().isEmpty()) {
                        Thread.sleep(50);
                    }
                }
            } catch (Exception e) {
                System.out.println("failed " + file);
                e.printStackTrace(System.out);
            }
        }
    }
}
