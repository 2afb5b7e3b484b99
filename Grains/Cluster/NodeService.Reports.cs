using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Cluster;

internal sealed partial class NodeService
{
    private static readonly TimeSpan ReportWait = TimeSpan.FromSeconds(1);
    private readonly Departures _departures = new();

    /// <summary>Returns the node's report; null while the node is not open.</summary>
    public async Task<NodeReport?> ReportAsync()
    {
        if (_host is not { } host)
        {
            return null;
        }

        var report = await host.ReportAsync();
        return report with
        {
            IsReady = IsReady(out _),
            MayLead = report.MayLead && !_isStopping,
            RestAddress = _options.RestAddress,
            Disks = DiskMetrics.Read(_options.Node),
        };
    }

    /// <inheritdoc cref="IRaftLogGrain.ReadActivityAsync"/>
    public async Task<NodeActivity?> ReadActivityAsync(string database, int lastMinute)
    {
        NoteDepartures();
        return _host is { } host
            ? _recent.Read(database, lastMinute) with { Held = await host.ListHeldAsync(database) }
            : null;
    }

    /// <summary>Ends the replicas that their leaders' reports no longer list as members.</summary>
    public async Task DropLeftoversAsync()
    {
        if (_host is not { } host)
        {
            return;
        }

        // Read the local replicas first: one created later may be missing from the leaders' reports.
        var own = await host.ReportAsync();
        var present = own.Replicas.Select(static replica => replica.Replica).ToHashSet();
        var all = await ReportsAsync();

        // A node that is leaving may have removed its replica of the system group. It then uses all reports.
        var state = await host.ReadStateAsync();
        var reports = state.Admitted is { } admitted ? ClusterKeeper.AdmittedOf(all, admitted) : all;
        await Task.WhenAll(ClusterKeeper.LeftoversOf(reports)
            .Where(found => found.Node.Value == own.Node && present.Contains(found.Replica.Replica))
            .Select(found => DropAsync(host, found.Replica)));
    }

    private void NoteDepartures()
    {
        lock (_departures)
        {
            if (_departures.HasNew(Membership.CurrentSnapshot))
            {
                _recent.NoteDeparture();
            }
        }
    }

    private async Task DropAsync(NodeHost host, NamedReplica replica)
    {
        if (await host.DropAsync(replica))
        {
            LogDropped(replica.Replica, replica.Group);
        }
    }

    public async Task<IReadOnlyDictionary<NodeId, NodeReport>> ReportsAsync()
    {
        var members = Membership.CurrentSnapshot;
        var asked = _plan!.Nodes.FindAll(node => members.Find(node.Name) is not null)
            .ConvertAll(node => (node.Id, Report: TryReportAsync(node.Name)));
        var reports = new Dictionary<NodeId, NodeReport>();
        foreach (var (id, answer) in asked)
        {
            if (await answer is { } report)
            {
                reports[new NodeId(id)] = report;
            }
        }

        return reports;
    }

    private async Task<NodeReport?> TryReportAsync(string node)
    {
        try
        {
            return await _grains.RaftLog(node).ReportAsync().WaitAsync(ReportWait, _time);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            LogNoReport(node, error.Message);
            return null;
        }
    }
}
