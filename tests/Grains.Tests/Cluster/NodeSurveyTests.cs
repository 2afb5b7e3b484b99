using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Tests.Cluster;

[Extended]
public sealed class NodeSurveyTests
{
    [Fact]
    public async Task A_node_that_reports_the_id_of_another_is_left_out()
    {
        await using var silos = await SiloCluster.StartAsync(nodeCount: 3);
        var survey = silos.Services.First().GetRequiredService<NodeSurvey>();
        var poll = new Poll();
        while (survey.Plan is not { Nodes.Count: 3 })
        {
            await poll.PauseAsync("The plan does not get all nodes.");
        }

        // Both entries lead to the first node, so the second entry gets a report with the first one's id.
        var (first, second) = (survey.Plan.Nodes[0], survey.Plan.Nodes[1]);
        var plan = survey.Plan with { Nodes = [first, second with { Name = first.Name }] };

        var reports = await survey.ReportsAsync(plan);
        while (reports.All.Count == 0)
        {
            await poll.PauseAsync("No node responds in time.");
            reports = await survey.ReportsAsync(plan);
        }

        Assert.Equal(new NodeId(first.Id), Assert.Single(reports.All).Node);
    }
}
