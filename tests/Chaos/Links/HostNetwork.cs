using System.Diagnostics;

namespace TimeMachine.Chaos.Links;

/// <summary>Three hosts and a router, each a new network namespace. The run itself is on the router, which can drop the
/// packets between two hosts without a reply. No packet can leave these namespaces.</summary>
internal static class HostNetwork
{
    public const int HostCount = 3;
    public const string RouterAddress = "10.77.1.1";
    private const string Variable = "TIME_MACHINE_CHAOS_ROUTER";

    // The filter of reverse paths would turn a cut of one direction into a cut of both.
    private const string Setup = $"""
        set -e
        PATH=$PATH:/usr/sbin:/sbin
        mount -t tmpfs none /run
        ip link set lo up
        echo 1 > /proc/sys/net/ipv4/ip_forward
        echo 0 > /proc/sys/net/ipv4/conf/all/rp_filter
        echo 0 > /proc/sys/net/ipv4/conf/default/rp_filter
        for n in 1 2 3; do
            ip netns add host$n
            ip link add to$n type veth peer name eth0 netns host$n
            ip address add 10.77.$n.1/24 dev to$n
            ip link set to$n up
            nsenter --net=/run/netns/host$n sh -ec "
                ip link set lo up
                ip address add 10.77.$n.2/24 dev eth0
                ip link set eth0 up
                ip route add default via 10.77.$n.1"
        done
        exec env "{Variable}=$(readlink /proc/self/ns/net)" "$@"
        """;

    /// <summary>Whether this process runs in the namespace that <see cref="RunOnRouterAsync"/> has made.</summary>
    public static bool IsOnRouter => Environment.GetEnvironmentVariable(Variable) is { } router
        && router == new FileInfo("/proc/self/ns/net").LinkTarget;

    public static string AddressOf(int host) => $"10.77.{host}.2";

    public static string[] CommandOn(int host, string program) => ["nsenter", $"--net=/run/netns/host{host}", program];

    public static string[] SettingsOf(int host) =>
    [
        $"--Listen:Address={AddressOf(host)}",
        $"--Listen:SiloAddress={AddressOf(host)}",
        $"--Webhooks:AllowNetworks:0={RouterAddress}",
        "--Tls:AllowPlain=true",
    ];

    /// <summary>Runs this program on the router of a new network, which ends with it.</summary>
    /// <returns>Whether the program succeeded.</returns>
    public static Task<bool> RunOnRouterAsync(IEnumerable<string> arguments)
    {
        string[] asRoot = Environment.IsPrivilegedProcess ? [] : ["--map-root-user"];
        string[] program = ["dotnet", typeof(HostNetwork).Assembly.Location, .. arguments];
        return SucceedsAsync("unshare", [.. asRoot, "--net", "--mount", "sh", "-c", Setup, "sh", .. program]);
    }

    public static Task CutAsync(LinkCut cut) => ChangeAsync("add", cut);

    public static Task RepairAsync(LinkCut cut) => ChangeAsync("delete", cut);

    private static async Task ChangeAsync(string verb, LinkCut cut)
    {
        await ChangeRuleAsync(verb, cut.From, cut.To);
        if (cut.IsBothWays)
        {
            await ChangeRuleAsync(verb, cut.To, cut.From);
        }
    }

    private static async Task ChangeRuleAsync(string verb, int from, int to)
    {
        string[] rule = ["rule", verb, "from", AddressOf(from), "to", AddressOf(to), "blackhole"];
        if (!IsOnRouter || !await SucceedsAsync("ip", rule))
        {
            throw new InvalidOperationException($"could not {verb} a rule of the router");
        }
    }

    private static async Task<bool> SucceedsAsync(string program, string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        await process.WaitForExitAsync();
        return process.ExitCode == 0;
    }
}
