using System.Globalization;

namespace TimeMachine.Client;

/// <summary>Remembers which of the configured addresses leads each vnode. A node reports only its own vnodes, so the
/// client never learns another address. A wrong entry only costs a forward between nodes. Thread-safe.</summary>
internal sealed class Leaders(int nodeCount, TimeProvider clock)
{
    public const string Header = "Time-Machine-Leads";
    private const int VNodesMax = 4_096;
    private static readonly TimeSpan RefreshAfter = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly long?[] _askedAt = new long?[nodeCount];

    /// <summary>The position of each vnode's address, or -1.</summary>
    private volatile int[] _nodes = [];

    /// <summary>Returns the position of the address that leads a job's vnode; null if it is unknown.</summary>
    public int? Of(JobTarget job, string? key) =>
        _nodes is { Length: > 0 } nodes && JobPlacement.VNodeOf(job, key, nodes.Length) is { } vnode
        && nodes[vnode] is >= 0 and var node ? node : null;

    /// <summary>Returns whether the next request should ask a node for its vnodes.</summary>
    public bool TryBeginRefresh(int node)
    {
        lock (_gate)
        {
            var isDue = nodeCount > 1 && (_askedAt[node] is not { } at || clock.GetElapsedTime(at) >= RefreshAfter);
            if (isDue)
            {
                _askedAt[node] = clock.GetTimestamp();
            }

            return isDue;
        }
    }

    public Action<string> ReaderOf(int node) => header => Read(node, header);

    /// <summary>Reads the number of vnodes, a colon, and one bit for each vnode in base64. Ignores other forms.
    /// </summary>
    private void Read(int node, string header)
    {
        var bits = new byte[VNodesMax / 8];
        if (header.Split(':') is not [var number, var text] || !Convert.TryFromBase64String(text, bits, out _)
            || !int.TryParse(number, NumberStyles.None, null, out var count) || count > VNodesMax)
        {
            return;
        }

        lock (_gate)
        {
            var nodes = _nodes.Length == count ? _nodes : [.. Enumerable.Repeat(-1, count)];
            for (var vnode = 0; vnode < count; vnode++)
            {
                var leads = (bits[vnode / 8] & (1 << (vnode % 8))) != 0;
                if (leads)
                {
                    nodes[vnode] = node;
                }
                else if (nodes[vnode] == node)
                {
                    nodes[vnode] = -1;
                }
            }

            _nodes = nodes;
        }
    }
}
