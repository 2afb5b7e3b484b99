using System.Runtime.InteropServices;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Jobs.Changes;

/// <summary>A range of one replica's changes. It never changes, so any thread may search it.</summary>
public sealed class ChangeExcerpt
{
    private readonly List<ReadOnlyMemory<byte>> _parts;
    private readonly ChangePosition _from;
    private readonly ChangePosition _end;

    internal ChangeExcerpt(List<ReadOnlyMemory<byte>> parts, ChangePosition from, ChangePosition end) =>
        (_parts, _from, _end) = (parts, from, end);

    /// <summary>Adds matching changes to a list until it has <paramref name="countMax"/> items. The filter's time
    /// windows are ignored.</summary>
    /// <returns>The position at which the next search must begin.</returns>
    public ChangePosition Find(JobMatcher matcher, int countMax, List<(ChangePosition At, JobChange Change)> found)
    {
        foreach (var part in _parts)
        {
            for (var rest = part.Span; !rest.IsEmpty;)
            {
                var header = MemoryMarshal.Read<ChangeHeader>(rest);
                var names = rest.Slice(ChangeHeader.Bytes, header.KeyBytes + header.RouteBytes + header.TagBytes);
                rest = rest[(ChangeHeader.Bytes + names.Length)..];
                if (header.Position < _from.Value || ReadIfMatching(header, names, matcher) is not { } change)
                {
                    continue;
                }

                if (found.Count == countMax)
                {
                    return new ChangePosition(header.Position);
                }

                found.Add((new ChangePosition(header.Position), change));
            }
        }

        return _end;
    }

    private static JobChange? ReadIfMatching(in ChangeHeader header, ReadOnlySpan<byte> names, JobMatcher matcher)
    {
        var keyBytes = names[..header.KeyBytes];
        var routeBytes = names.Slice(header.KeyBytes, header.RouteBytes);
        if (!matcher.States.Contains(header.State) || !matcher.MatchesKey(keyBytes)
            || !matcher.MatchesRoute(routeBytes))
        {
            return null;
        }

        var tags = JobTags.Copy(names[^header.TagBytes..]);
        if (!matcher.MatchesTags(tags))
        {
            return null;
        }

        Invariant.Require(JobKey.TryDecode(keyBytes, out var key));
        Invariant.Require(RouteKey.TryDecode(routeBytes, out var route));
        var (version, at) = (new CommandNumber(header.Version), new UnixMs(header.AtMs));
        return new JobChange(key, route, tags, header.State, version, at, header.IsDeleted);
    }
}
