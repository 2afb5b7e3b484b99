using TimeMachine.Core.Jobs;
using TimeMachine.Core.Peers;

namespace TimeMachine.Core.Node;

/// <summary>In a round, a node tells all others its usage of a database, and each answers with its own. When all have
/// answered, the reservations that were made before the round are confirmed.</summary>
/// <remarks>A node that is down, or does not answer, is not waited for until it is heard again. So it delays the
/// writers of a database at most once, and the limits are approximate while nodes cannot reach each other.</remarks>
/// <param name="seed">Keeps the rounds of this process apart from those of an earlier one.</param>
internal sealed class UsageRounds(ulong seed)
{
    /// <summary>The time after which a question is sent again, in ms.</summary>
    private const int ResendMs = 100;

    /// <summary>The time after which a node counts as silent, in ms.</summary>
    private const int AnswerMsMax = 1_000;

    private readonly List<DatabaseRoom> _requested = [];
    private readonly List<Round> _open = [];
    private readonly HashSet<NodeId> _silent = [];
    private ulong _lastNumber = seed;

    /// <summary>The other nodes of the cluster.</summary>
    public List<NodeId> Peers { get; } = [];

    public int PeerCount => Peers.Count;

    public bool HasRequests => _requested.Count > 0;

    public bool IsIdle => _open.Count == 0;

    /// <summary>Asks for a round, unless the database has an open one.</summary>
    public void Request(DatabaseRoom room)
    {
        if (IndexOf(room) < 0 && !_requested.Contains(room))
        {
            _requested.Add(room);
        }
    }

    /// <summary>Updates the silent nodes. Far from a limit, rounds are too rare to find out which they are.</summary>
    public void NoteContacts(PeerView view, MonoMs now)
    {
        _silent.RemoveWhere(peer => view.IsHeard(peer, now) && !view.IsCutFrom(peer, now));
        _silent.UnionWith(Peers.FindAll(peer => view.HasFallenSilent(peer, now)));
    }

    /// <summary>Begins, repeats and ends rounds.</summary>
    /// <param name="now">The present time.</param>
    /// <param name="revision">The revision of the route table.</param>
    /// <param name="questions">Receives the rounds whose question is to be sent to all other nodes.</param>
    /// <returns>Whether a round has ended and confirmed something.</returns>
    public bool Advance(MonoMs now, CommandNumber revision, List<(DatabaseRoom Room, ulong Number)> questions)
    {
        foreach (var room in _requested)
        {
            var awaited = Peers.FindAll(peer => !_silent.Contains(peer));
            _open.Add(new Round(room, ++_lastNumber, room.Unconfirmed, awaited, now)
            {
                SendAt = now,
                Revision = revision,
            });
            foreach (var node in room.PendingElsewhere.Keys)
            {
                if (!awaited.Contains(node))
                {
                    room.PendingElsewhere.Remove(node);
                }
            }
        }

        _requested.Clear();
        var hasConfirmed = false;
        for (var i = _open.Count - 1; i >= 0; i--)
        {
            var round = _open[i];
            if (now >= round.SendAt)
            {
                round.SendAt = now + ResendMs;
                questions.Add((round.Room, round.Number));
            }

            if (round.Awaited.Count == 0 || now - round.BegunAt >= AnswerMsMax)
            {
                _silent.UnionWith(round.Awaited);
                hasConfirmed |= round.Confirms != default || round.Revision > round.Room.CheckedRevision;
                End(i);
            }
        }

        return hasConfirmed;
    }

    /// <summary>Handles another node's question or answer.</summary>
    public void OnCheck(NodeId node, DatabaseRoom room, UsageCheck check)
    {
        _silent.Remove(node);
        if (check.IsAnswer && IndexOf(room) is >= 0 and var index && _open[index].Number == check.Round
            && _open[index].Awaited.Remove(node) && _open[index].Awaited.Count == 0)
        {
            End(index);
        }
    }

    private void End(int index)
    {
        _open[index].Room.Unconfirmed -= _open[index].Confirms;
        _open[index].Room.CheckedRevision = _open[index].Revision;
        _open.RemoveAt(index);
    }

    private int IndexOf(DatabaseRoom room)
    {
        var index = _open.Count - 1;
        while (index >= 0 && _open[index].Room != room)
        {
            index--;
        }

        return index;
    }

    private sealed record Round(
        DatabaseRoom Room, ulong Number, DatabaseUse Confirms, List<NodeId> Awaited, MonoMs BegunAt)
    {
        public MonoMs SendAt { get; set; }

        public CommandNumber Revision { get; init; }
    }
}
