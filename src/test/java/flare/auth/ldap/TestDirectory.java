package flare.auth.ldap;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSearchRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSearchResult;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.Attribute;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPResult;
import com.unboundid.ldap.sdk.Modification;
import com.unboundid.ldap.sdk.ModificationType;
import com.unboundid.ldap.sdk.RDN;
import com.unboundid.ldap.sdk.ResultCode;
import flare.http.tls.TlsFiles;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;

/** A directory on loopback, with the listeners {@code ldaps}, {@code starttls} and {@code plain}. */
public final class TestDirectory implements AutoCloseable {

    public static final String PEOPLE = "ou=People,dc=example";
    public static final String GROUPS = "ou=Groups,dc=example";
    public static final String LOOKUP_PASSWORD = "lookup-Pa55";

    public final InMemoryDirectoryServer server;

    /** Every password that the server has received. */
    public final List<String> passwords = new CopyOnWriteArrayList<>();

    /** The filters of the searches that the server has received. */
    public final List<String> filters = new CopyOnWriteArrayList<>();

    /** Searches whose filter contains this text end with {@link #failure}. */
    public volatile String truncates = "\0";

    public volatile ResultCode failure = ResultCode.SIZE_LIMIT_EXCEEDED;

    /** Runs once, after the next search for groups has read its entries. */
    public final AtomicReference<Runnable> afterGroupSearch = new AtomicReference<>(() -> {});

    public TestDirectory() throws Exception {
        this("rsa.crt", "rsa.key");
    }

    TestDirectory(String certificate, String key) throws Exception {
        SSLContext tls = TlsFiles.serving(certificate, key);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig("dc=example");
        config.setSchema(null);
        config.addAdditionalBindCredentials("cn=lookup", LOOKUP_PASSWORD);
        config.setListenerConfigs(
                InMemoryListenerConfig.createLDAPSConfig("ldaps", loopback, 0, tls.getServerSocketFactory(), null),
                InMemoryListenerConfig.createLDAPConfig("starttls", loopback, 0, tls.getSocketFactory()),
                InMemoryListenerConfig.createLDAPConfig("plain", loopback, 0, null));
        config.addInMemoryOperationInterceptor(new Faults());
        server = new InMemoryDirectoryServer(config);
        for (String dn : List.of("dc=example", PEOPLE, GROUPS)) {
            server.add(dn, new Attribute("objectClass", "top"));
        }
        server.startListening();
    }

    /** Makes the server reject each operation, as one that is shutting down does. */
    public volatile boolean isDown;

    private final class Faults extends InMemoryOperationInterceptor {

        @Override
        public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest bind) throws LDAPException {
            passwords.add(bind.getRequest().getPassword().stringValue());
            if (isDown) {
                throw new LDAPException(ResultCode.UNAVAILABLE);
            }
        }

        @Override
        public void processSearchRequest(InMemoryInterceptedSearchRequest search) {
            filters.add(search.getRequest().getFilter().toString());
        }

        @Override
        public void processSearchResult(InMemoryInterceptedSearchResult search) {
            if (search.getRequest().getFilter().toString().contains(truncates)) {
                search.setResult(new LDAPResult(search.getMessageID(), failure));
            }
            if (search.getRequest().getBaseDN().equals(GROUPS)) {
                afterGroupSearch.getAndSet(() -> {}).run();
            }
        }
    }

    public String url(String listener) {
        return (listener.equals("ldaps") ? "ldaps" : "ldap") + "://localhost:" + server.getListenPort(listener);
    }

    /** Returns Flare's settings for this directory. */
    public String settings() {
        return """
                flare.ldap {
                  url = "%s", ca-file = "%s", bind-dn = "cn=lookup", bind-password = "%s"
                  user-base = "%s", group-base = "%s", timeout = 30s
                }
                """.formatted(url("ldaps"), TlsFiles.path("rsa.crt"), LOOKUP_PASSWORD, PEOPLE, GROUPS);
    }

    public static String dn(String name) {
        return new RDN("uid", name) + "," + PEOPLE;
    }

    public static String groupDn(String name) {
        return new RDN("cn", name) + "," + GROUPS;
    }

    public static String password(String name) {
        return " " + name + "'s Pa55 &+%ü ";
    }

    public void addPerson(String name, String... groups) throws LDAPException {
        server.add(
                dn(name),
                new Attribute("objectClass", "person"),
                new Attribute("uid", name),
                new Attribute("userPassword", password(name)));
        for (String group : groups) {
            join(name, group);
        }
    }

    public void join(String name, String group) throws LDAPException {
        if (!server.entryExists(groupDn(group))) {
            server.add(new Entry(groupDn(group), new Attribute("objectClass", "groupOfNames")));
        }
        server.modify(groupDn(group), new Modification(ModificationType.ADD, "member", dn(name)));
    }

    public void leave(String name, String group) throws LDAPException {
        server.modify(groupDn(group), new Modification(ModificationType.DELETE, "member", dn(name)));
    }

    /** Without values, removes the attribute. */
    public void set(String name, String attribute, String... values) throws LDAPException {
        server.modify(dn(name), new Modification(ModificationType.REPLACE, attribute, values));
    }

    @Override
    public void close() {
        server.shutDown(true);
    }
}
