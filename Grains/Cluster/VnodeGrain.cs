using System.Globalization;
using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Cluster;

/// <summary>Forwards all calls to the node's thread.</summary>
[NodePinned]
[GrainDirectory(EmptyDirectory.Name)]
[KeepAlive]
[Immovable]
[Reentrant]
internal sealed class VnodeGrain(NodeService service) : Grain, IVnodeGrain
{
    private GroupId _group;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        var key = this.GetPrimaryKeyString();
        var number = int.Parse(PinnedKey.NameOf(key), NumberStyles.None, CultureInfo.InvariantCulture);
        _group = GroupId.Of(new VNodeId(number));
        return service.CheckHomeAsync(key);
    }

    public async Task<Immutable<byte[]>> CallAsync(Immutable<byte[]> request)
    {
        if (service.Host is not { } host)
        {
            return CallReply.Refusal(ErrorCode.NotLeader);
        }

        var error = JobRequest.TryRead(request.Value, out var decoded);
        error = decoded?.LevelNeeded > service.LevelMax ? ErrorCode.MalformedFormat : error;
        return error == ErrorCode.None
            ? CallReply.Encode(await host.CallAsync(_group, decoded!))
            : CallReply.Refusal(error);
    }

    public async Task<Immutable<byte[]>> ListAsync(Immutable<byte[]> request)
    {
        if (service.Host is not { } host)
        {
            return CallReply.Refusal(ErrorCode.NotLeader);
        }

        var error = JobListRequest.TryRead(request.Value, out var decoded);
        return error == ErrorCode.None
            ? CallReply.Encode(await host.ListAsync(_group, decoded!))
            : CallReply.Refusal(error);
    }

    public async Task<Immutable<byte[]>> QueryAsync(Immutable<byte[]> query) =>
        service.Host is not { } host ? CallReply.Refusal(ErrorCode.NotLeader)
        : VNodeQuery.Read(query.Value) is not { } decoded ? CallReply.Refusal(ErrorCode.MalformedFormat)
        : CallReply.Encode(await host.QueryAsync(_group, decoded));
}
