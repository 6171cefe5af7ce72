package flare.config;

import flare.util.io.SecretFile;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The machines in {@code flare.peers}. No name is ever resolved, so that a late or wrong DNS record cannot change a
 * machine's identity. Throws {@link InvalidSettingException} for invalid input.
 *
 * @param hosts distinct, lower-case host names or IPv4 addresses
 */
record PeerList(List<String> hosts) {

    private static final int MAX_PEERS = 256;
    private static final int MAX_NAME_LENGTH = 253;
    private static final String EXAMPLE = "node{1...3}.example.com";
    private static final WordList WORDS =
            new WordList("flare.peers", "name", EXAMPLE, MAX_PEERS, "at most " + MAX_PEERS + " machines can be listed");
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+");
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9.-]*[a-z0-9])?");

    /** @param texts each contains any number of entries */
    static PeerList parse(List<String> texts) {
        List<String> words = texts.stream()
                .flatMap(text -> WORDS.split(SecretFile.clean(text)).stream())
                .toList();
        List<String> hosts = new ArrayList<>();
        for (String word : WORDS.expand(words)) {
            String host = normalize(word);
            findProblem(host).ifPresent(problem -> {
                throw WORDS.invalid(word, problem);
            });
            if (hosts.contains(host)) {
                throw WORDS.invalid(word, "it is listed twice. List each machine once");
            }
            hosts.add(host);
        }
        if (hosts.size() == 1) {
            throw WORDS.invalid(
                    hosts.get(0),
                    "a cluster needs at least two machines. List all of them in one argument, as in --peers '" + EXAMPLE
                            + "' with the quotes, or leave the setting out for a single server");
        }
        return new PeerList(List.copyOf(hosts));
    }

    private static String normalize(String name) {
        return SecretFile.clean(name).toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    }

    private static Optional<String> findProblem(String host) {
        if (host.contains("/")) {
            return Optional.of("it is a URL or a path. List only host names, and give the directories separately,"
                    + " as in: flare server --peers '" + EXAMPLE + "' /mnt/disk{1..4}");
        }
        if (host.contains(":")) {
            return Optional.of("it has a port or is an IPv6 address. Use a host name or an IPv4 address. To change"
                    + " the port, set flare.raft.port on all machines");
        }
        boolean valid = host.length() <= MAX_NAME_LENGTH
                && NAME.matcher(host).matches()
                && URI.create("//" + host).getHost() != null
                && !host.equals("0.0.0.0");
        return valid
                ? Optional.empty()
                : Optional.of(
                        "it is neither a machine's IPv4 address nor a host name of letters, digits, hyphens and dots");
    }

    /** Returns the name at which the other machines reach this one. It is not in the list if this machine joins. */
    String findOwn(Optional<String> advertise, String bind, LocalHost local) {
        if (advertise.isPresent()) {
            String host = normalize(advertise.get());
            findProblem(host).ifPresent(problem -> {
                throw new InvalidSettingException(
                        "Cannot use '" + advertise.get() + "' as flare.advertise: " + problem + ".");
            });
            return host;
        }
        if (hosts.contains(normalize(bind))) {
            return normalize(bind);
        }
        if (hosts.stream().allMatch(PeerList::isAddress)) {
            // Several processes can share the loopback interface, each with an address of its own.
            return findByAddress(local)
                    .filter(found -> !(found.startsWith("127.") && bind.startsWith("127.")))
                    .orElseGet(() -> unlistedAddress(bind, local));
        }
        String name = normalize(local.name());
        if (hosts.contains(name)) {
            return name;
        }
        return only(hosts.stream()
                        .filter(host -> !isAddress(host) && firstLabel(host).equals(firstLabel(name)))
                        .toList())
                .or(() -> findByAddress(local))
                .orElseGet(() -> unlistedName(name));
    }

    private Optional<String> findByAddress(LocalHost local) {
        List<String> addresses = local.addresses();
        return only(hosts.stream().filter(addresses::contains).toList());
    }

    private static Optional<String> only(List<String> matches) {
        if (matches.size() > 1) {
            throw unknownName("it matches several entries, " + matches);
        }
        return matches.stream().findFirst();
    }

    private String unlistedAddress(String bind, LocalHost local) {
        return isAddress(bind) && findProblem(bind).isEmpty()
                ? bind
                : local.addressToward(hosts.get(0))
                        .orElseThrow(() -> unknownName("it has no listed address and no route to " + hosts.get(0)));
    }

    /** Uses the domain of the list, so that the name stays the same when the machine is added to the list later. */
    private String unlistedName(String name) {
        List<String> domains = hosts.stream()
                .map(host -> host.substring(firstLabel(host).length()))
                .distinct()
                .toList();
        String own = domains.size() == 1 ? firstLabel(name) + domains.get(0) : name;
        if (firstLabel(name).equals("localhost") || findProblem(own).isPresent()) {
            throw unknownName("its host name is '" + name + "'");
        }
        return own;
    }

    private static InvalidSettingException unknownName(String reason) {
        return new InvalidSettingException("Cannot find this machine in flare.peers, because " + reason
                + ". Set --advertise or FLARE_ADVERTISE to the name at which the other machines reach it.");
    }

    private static boolean isAddress(String host) {
        return ADDRESS.matcher(host).matches();
    }

    private static String firstLabel(String host) {
        int dot = host.indexOf('.');
        return dot < 0 ? host : host.substring(0, dot);
    }
}
