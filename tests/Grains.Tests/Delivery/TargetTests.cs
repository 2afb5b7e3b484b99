using System.Net.Sockets;
using System.Text;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Delivery;

namespace TimeMachine.Grains.Tests.Delivery;

public sealed class TargetTests
{
    private readonly StubNames _names = new();

    [Theory]
    [InlineData("http://127.0.0.1/")]
    [InlineData("http://2130706433/")]
    [InlineData("http://0x7f000001/")]
    [InlineData("http://0177.0.0.1/")]
    [InlineData("http://127.1/")]
    [InlineData("http://127。0。0。1/")]
    [InlineData("http://１２７.0.0.1/")]
    [InlineData("http://①②⑦.0.0.1/")]
    [InlineData("http://[::1]/")]
    [InlineData("http://[::ffff:127.0.0.1]/")]
    [InlineData("http://[::ffff:a9fe:a9fe]/")]
    [InlineData("http://[::127.0.0.1]/")]
    [InlineData("http://0.0.0.0/")]
    [InlineData("http://10.0.0.1/")]
    [InlineData("http://172.31.255.255/")]
    [InlineData("http://192.168.1.1/")]
    [InlineData("http://169.254.169.254/latest/meta-data/")]
    [InlineData("http://100.100.100.200/")]
    [InlineData("http://[fd00:ec2::254]/")]
    [InlineData("http://[fe80::1]/")]
    [InlineData("http://[64:ff9b::7f00:1]/")]
    [InlineData("http://[2002:7f00:1::]/")]
    [InlineData("http://255.255.255.255/")]
    [InlineData("http://224.0.0.1/")]
    [InlineData("http://168.63.129.16/")]
    [InlineData("http://[::ffff:0:127.0.0.1]/")]
    [InlineData("http://[2001:0:808:808:0:0:80ff:fffe]/")]
    [InlineData("file:///etc/passwd")]
    [InlineData("gopher://example.com/")]
    [InlineData("ftp://example.com/")]
    [InlineData("http://user:password@example.com/")]
    [InlineData("http://example.com/#fragment")]
    [InlineData("http://example.com/\r\nHost: other")]
    [InlineData("http://exa mple.com/")]
    [InlineData("http://example.com\\@127.0.0.1/")]
    [InlineData("http:///path")]
    [InlineData("//example.com/")]
    [InlineData("/hook")]
    [InlineData("")]
    [InlineData(null)]
    public async Task An_address_that_is_not_to_be_reached_is_refused(string? url)
    {
        var check = await CheckAsync(url!, new WebhookOptions());

        Assert.NotNull(check.Error);
    }

    [Theory]
    [InlineData("http://example.com/hook?a=1")]
    [InlineData("https://example.com:8443/")]
    [InlineData("https://b\u00fccher.example/")]
    [InlineData("http://8.8.8.8/")]
    [InlineData("http://[2606:4700::1111]/")]
    [InlineData("http://[64:ff9b::808:808]/")]
    [InlineData("http://[2002:808:808::1]/")]
    public async Task A_public_address_is_accepted(string url)
    {
        _names.Answer("example.com", "93.184.216.34").Answer("xn--bcher-kva.example", "2606:4700::1111");

        Assert.Equal(new TargetCheck(), await CheckAsync(url, new WebhookOptions()));
    }

    [Theory]
    [InlineData("10.0.0.0/8", "http://10.0.0.5/", true)]
    [InlineData("10.0.0.0/8", "http://[::ffff:10.0.0.5]/", true)]
    [InlineData("10.0.0.0/8", "http://[64:ff9b::a00:5]/", true)]
    [InlineData("10.0.0.0/8", "http://192.168.0.5/", false)]
    [InlineData("10.0.0.0/8", "http://orders.internal/", true)]
    [InlineData("orders.internal", "http://orders.internal/", true)]
    [InlineData("*.internal", "http://orders.internal./", true)]
    [InlineData("*.internal", "http://10.0.0.5/", false)]
    [InlineData("*.internal", "http://metadata.internal/", false)]
    [InlineData("*.internal", "http://zero.internal/", false)]
    [InlineData("*.internal", "http://self.internal/", false)]
    [InlineData("169.254.0.0/16", "http://169.254.169.254/", false)]
    [InlineData("169.254.169.254", "http://169.254.169.254/", true)]
    [InlineData("168.63.129.0/24", "http://168.63.129.16/", false)]
    [InlineData("fd00::/8", "http://[fd00:ec2::254]/", false)]
    [InlineData("fd00::/8", "http://[fd00::5]/", true)]
    [InlineData("127.0.0.0/8", "http://127.0.0.1/", true)]
    public async Task The_operator_allows_private_networks_and_hosts(string allowed, string url, bool isAccepted)
    {
        _names.Answer("orders.internal", "10.0.0.5").Answer("metadata.internal", "169.254.169.254")
            .Answer("zero.internal", "0.0.0.0").Answer("self.internal", "127.0.0.1");
        var options = new WebhookOptions();
        options.AllowNetworks.Add(allowed);

        Assert.Equal(isAccepted, (await CheckAsync(url, options)).Error is null);
    }

    [Theory]
    [InlineData("http://10.0.0.5/", "TimeMachine:Webhooks:AllowNetworks")]
    [InlineData("http://orders.internal/", "TimeMachine:Webhooks:AllowNetworks")]
    [InlineData("http://127.0.0.1/", "TimeMachine:Webhooks:AllowLoopback")]
    [InlineData("http://203.0.114.9/", "TimeMachine:Webhooks:DenyNetworks")]
    [InlineData("http://partner.example/", "TimeMachine:Webhooks:DenyNetworks")]
    [InlineData("http://b\u00fccher.example/", "TimeMachine:Webhooks:DenyNetworks")]
    [InlineData("http://shop.b\u00fccher.example/", "TimeMachine:Webhooks:DenyNetworks")]
    public async Task A_refusal_names_the_setting_that_decides(string url, string setting)
    {
        _names.Answer("orders.internal", "10.0.0.5").Answer("partner.example", "8.8.8.8")
            .Answer("xn--bcher-kva.example", "8.8.8.8").Answer("shop.xn--bcher-kva.example", "8.8.8.8");
        var options = new WebhookOptions();
        options.DenyNetworks.Add("b\u00fccher.example");
        options.DenyNetworks.Add("*.b\u00fccher.example");
        options.DenyNetworks.Add("203.0.114.0/24");
        options.DenyNetworks.Add("partner.example");

        Assert.Contains(setting, (await CheckAsync(url, options)).Error!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_database_reaches_only_what_its_record_and_the_operator_both_allow()
    {
        var options = new WebhookOptions();
        options.AllowNetworks.Add("10.0.0.0/8");
        var databases = new DatabaseTable();
        databases.Put(new Database { Name = "shop", AllowNetworks = ["10.1.0.0/16", "192.168.0.0/16"] });

        Assert.Null((await CheckAsync("http://10.1.0.5/", options, databases)).Error);
        Assert.NotNull((await CheckAsync("http://10.2.0.5/", options, databases)).Error);
        Assert.NotNull((await CheckAsync("http://192.168.0.5/", options, databases)).Error);
        Assert.Null((await CheckAsync("http://10.2.0.5/", options, databases, "other")).Error);
    }

    [Fact]
    public async Task A_connection_that_waits_for_permission_is_not_used_after_its_address_was_forbidden()
    {
        using var recipient = new RawRecipient(Manner.Answer);
        using var bench = new SenderBench();
        var route = SenderBench.RouteTo(recipient.Url);
        var permission = new TaskCompletionSource<bool>();
        var waiting = new OpenLink(permission);
        bench.Sender.Send(SenderBench.AttemptOf(route, "{}", DeliveryMode.AtLeastOnce), waiting);
        await waiting.Asked;

        bench.Databases.Put(new Database { Name = "shop", AllowNetworks = ["10.1.0.0/16"] });

        // A later attempt sees the new rules first. That must not make them look old to the waiting one.
        Assert.Equal(AttemptError.TargetForbidden, (await bench.SendAsync(route)).Error);
        permission.SetResult(true);

        Assert.NotEqual(AttemptVerdict.Done, (await waiting.Ended).Verdict);
        Assert.Empty(recipient.Requests);
    }

    [Fact]
    public async Task One_allowed_address_of_a_name_is_enough()
    {
        _names.Answer("both.example", "10.0.0.5", "93.184.216.34");

        Assert.Equal(new TargetCheck(), await CheckAsync("http://both.example/", new WebhookOptions()));
    }

    [Theory]
    [InlineData(SocketError.HostNotFound, "does not exist")]
    [InlineData(SocketError.TryAgain, "name server")]
    public async Task A_name_that_is_not_found_is_a_warning(SocketError error, string warning)
    {
        _names.Fail("later.example", error);

        var check = await CheckAsync("http://later.example/", new WebhookOptions());

        Assert.Null(check.Error);
        Assert.Contains(warning, check.Warning, StringComparison.Ordinal);
    }

    /// <summary>The example of the specification's own libraries.</summary>
    [Fact]
    public void A_signature_is_what_the_specification_says()
    {
        ReadOnlyMemory<byte> secret = Convert.FromBase64String("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");
        var body = Encoding.UTF8.GetBytes("{\"test\": 2432232314}");

        var one = WebhookSignature.Of([secret], "msg_p5jXN8AQM9LWM0D4loKWxJek", 1_614_265_330, body);
        var two = WebhookSignature.Of([secret, new byte[24]], "msg_p5jXN8AQM9LWM0D4loKWxJek", 1_614_265_330, body);

        Assert.Equal("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=", one);
        Assert.StartsWith(one + " v1,", two, StringComparison.Ordinal);
    }

    private async Task<TargetCheck> CheckAsync(
        string url, WebhookOptions options, DatabaseTable? databases = null, string database = "shop")
    {
        using var targets = new WebhookTargets(options, databases ?? new(), _names, TimeProvider.System);
        return await targets.CheckAsync(url, database, TestContext.Current.CancellationToken);
    }
}
