import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;

/** Serves an LDIF file on loopback, and prints the port. The library's own command would listen on all addresses. */
void main(String[] arguments) throws Exception {
    var config = new InMemoryDirectoryServerConfig("dc=example");
    config.setListenerConfigs(InMemoryListenerConfig.createLDAPConfig("plain", InetAddress.getLoopbackAddress(), 0, null));
    var server = new InMemoryDirectoryServer(config);
    server.importFromLDIF(true, arguments[0]);
    server.startListening();
    IO.println(server.getListenPort());
    Thread.currentThread().join();
}
