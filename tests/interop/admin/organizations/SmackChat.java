import java.io.File;
import java.io.FileInputStream;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jivesoftware.smack.filter.MessageWithBodiesFilter;
import org.jivesoftware.smack.packet.Message;
import org.jivesoftware.smack.tcp.XMPPTCPConnection;
import org.jivesoftware.smack.tcp.XMPPTCPConnectionConfiguration;

/** Logs in with a certificate, sends a message, and prints the answer: PORT CA PKCS12 TLS_VERSION TO. */
public class SmackChat {
    public static void main(String[] arguments) throws Exception {
        var authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null);
        authorities.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(new FileInputStream(arguments[1])));
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities);
        var password = "secret".toCharArray();
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(KeyStore.getInstance(new File(arguments[2]), password), password);

        var connection = new XMPPTCPConnection(XMPPTCPConnectionConfiguration.builder()
            .setXmppDomain("example.com").setHostAddress(java.net.InetAddress.getLoopbackAddress()).setPort(Integer.parseInt(arguments[0]))
            .setCustomX509TrustManager((X509TrustManager) trust.getTrustManagers()[0]).setKeyManagers(keys.getKeyManagers())
            .setEnabledSSLProtocols(new String[] {arguments[3]})
            .addEnabledSaslMechanism("EXTERNAL").allowEmptyOrNullUsernames().build());
        connection.setReplyTimeout(30_000);
        var answers = connection.createStanzaCollector(MessageWithBodiesFilter.INSTANCE);
        connection.connect().login();
        connection.sendStanza(connection.getStanzaFactory().buildMessageStanza().to(arguments[4]).setBody("from Smack").build());
        System.out.println(answers.<Message>nextResultOrThrow().getBody());
        connection.disconnect();
    }
}
