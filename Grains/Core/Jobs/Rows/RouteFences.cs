using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The deleted routes of a vnode. They refuse jobs that a leader accepted with an older route table.</summary>
internal sealed class RouteFences
{
    private const int CountMax = 10_000_000;

    /// <summary>The memory of a fence, if its names have a usual length.</summary>
    private const int FenceBytes = 128;

    private readonly Dictionary<RouteKey, CommandNumber> _fences = [];

    /// <summary>Jobs that were accepted with an older route table are refused, whatever their route. The router repeats
    /// such a request.</summary>
    public CommandNumber Floor { get; private set; }

    public int Count => _fences.Count;

    public long MemoryBytes => (long)Count * FenceBytes;

    /// <summary>Stays true after the floor has replaced the fences.</summary>
    public bool HasSeenDeletion => Count > 0 || Floor != CommandNumber.None;

    /// <summary>Returns a refusal if the route was deleted after the leader looked it up, or may have been.</summary>
    public JobAnswer? Check(RouteKey route, CommandNumber revision)
    {
        if (_fences.TryGetValue(route, out var fence) && revision <= fence)
        {
            return new JobAnswer(ErrorCode.RouteDeleted);
        }

        return revision < Floor ? new JobAnswer(ErrorCode.ProposalLost) : null;
    }

    public bool TryAdd(RouteKey route, CommandNumber revision, int countMax)
    {
        if (!_fences.TryGetValue(route, out var fence) && Count >= countMax)
        {
            return false;
        }

        _fences[route] = revision > fence ? revision : fence;
        return true;
    }

    /// <summary>Returns the lowest floor that covers all fences below a revision; 0 if there is no such fence.
    /// </summary>
    public CommandNumber FloorAbove(CommandNumber revision)
    {
        var floor = default(CommandNumber);
        foreach (var fence in _fences.Values)
        {
            if (fence < revision && fence >= floor)
            {
                floor = new CommandNumber(fence.Value + 1);
            }
        }

        return floor;
    }

    /// <summary>Raises the floor, and forgets the fences that it covers.</summary>
    public void RaiseFloor(CommandNumber floor)
    {
        if (floor <= Floor)
        {
            return;
        }

        Floor = floor;
        ForgetCovered();
    }

    /// <summary>Forgets the fences below the floor. A fence can also arrive there, if its request was delayed.
    /// </summary>
    public void ForgetCovered()
    {
        foreach (var (route, fence) in _fences)
        {
            if (fence < Floor)
            {
                _fences.Remove(route);
            }
        }
    }

    public void Write(ByteWriter writer)
    {
        writer.VarI64(Floor.Value);
        writer.VarInt(Count);
        RouteKey[] routes = [.. _fences.Keys];
        Array.Sort(routes);
        foreach (var route in routes)
        {
            writer.Bytes(route.Bytes);
            writer.VarI64(_fences[route].Value);
        }
    }

    public void Read(ref ByteReader reader)
    {
        Floor = reader.Number();
        for (var count = reader.VarInt(CountMax); count > 0 && !reader.Failed; count--)
        {
            _fences[reader.Route()] = reader.Number();
        }
    }
}
