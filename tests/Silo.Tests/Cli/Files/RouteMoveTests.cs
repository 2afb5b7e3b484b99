using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

/// <summary>A route gets another host through <c>tm</c>.</summary>
public sealed class RouteMoveTests(TutorialNode node) : FileTests(node)
{
    [Fact]
    public async Task A_route_moves_to_another_host_once_its_credentials_are_removed()
    {
        await Tm.OutputAsync($"route set {Db} moving --webhook-url http://127.0.0.1:9/ --header 'Authorization: a'");
        var move = $"route update {Db} moving --webhook-url http://127.0.0.2:9/";

        var refused = await Tm.RunAsync(move);
        await Tm.OutputAsync($"{move} --header none --secret none");

        AssertRefused("must not get the stored headers", refused);
    }
}
