using System.Linq;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Node;

/// <summary>What a replica has learned by comparing its hashes with those of the voters.</summary>
internal enum ComparisonResult
{
    /// <summary>Too few voters have a hash at one of this replica's indexes.</summary>
    Unknown,

    /// <summary>A majority agrees with this replica, and outvotes each voter that differs.</summary>
    Confirmed,

    /// <summary>A voter differs from this replica, and no majority shows which one is right.</summary>
    Disputed,

    /// <summary>A majority of the voters has the same hash, and this replica has another one.</summary>
    Outvoted,
}

/// <summary>One replica's comparison with the voters of its group.</summary>
internal sealed class Comparison(ContentMarks own, Configuration configuration)
{
    private readonly List<ContentMarks> _voters = IsVoter(configuration, own.Replica) ? [own] : [];

    public ComparisonResult Result
    {
        get
        {
            if (own.Marks.Any(IsOutvoted))
            {
                return ComparisonResult.Outvoted;
            }

            if (_voters.Exists(IsUndecided))
            {
                return ComparisonResult.Disputed;
            }

            return own.Marks.Any(HasMajority) ? ComparisonResult.Confirmed : ComparisonResult.Unknown;
        }
    }

    /// <summary>Counts a response, unless it is a duplicate or does not come from a voter.</summary>
    public void Add(ContentMarks response)
    {
        if (IsVoter(configuration, response.Replica) && !_voters.Exists(voter => voter.Replica == response.Replica))
        {
            _voters.Add(response);
        }
    }

    private static bool IsVoter(Configuration configuration, ReplicaId replica) =>
        configuration.TryGet(replica, out var member) && member.Kind == MemberKind.Voter;

    private static bool Contradicts(ContentMark mark, ContentMark other) =>
        mark.Index == other.Index && mark.Term == other.Term && mark.Hash != other.Hash;

    private bool HasMajority(ContentMark mark) =>
        _voters.Count(voter => voter.Marks.Contains(mark)) > configuration.VoterCount / 2;

    private bool IsOutvoted(ContentMark mark) =>
        _voters.SelectMany(static voter => voter.Marks).Any(other => Contradicts(mark, other) && HasMajority(other));

    private bool IsUndecided(ContentMarks voter)
    {
        var contradicted = own.Marks.Where(mark => voter.Marks.Any(other => Contradicts(mark, other))).ToList();
        return contradicted.Count > 0 && !contradicted.Exists(HasMajority);
    }
}
