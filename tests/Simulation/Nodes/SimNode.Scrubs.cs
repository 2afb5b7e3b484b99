using TimeMachine.Core.Loop;

namespace TimeMachine.Simulation.Nodes;

/// <content>The node's scrubs and erasures.</content>
public sealed partial class SimNode
{
    internal ColdFiles Cold => _rows!.Cold;

    private ColdFiles? ScrubDisk => _run.Swarm.SpansMonths || ColdFiles.AreScrubbed(_run.World.Seed) ? Cold : null;

    /// <inheritdoc/>
    public void OnLogDamaged(int slot, int offset)
    {
        _run.World.Trace($"node {Id} finds damage at {offset} in slot {slot}");
        if (!Host.LogDisk.IsTouched)
        {
            _run.World.Violate("damage-without-cause", $"no fault touched slot {slot} of node {Id} at {offset}");
        }
    }

    /// <inheritdoc/>
    public void OnSkipped(string pass, string part, string reason) =>
        _run.World.Trace($"the {pass} of node {Id} skips {part}: {reason}");

    private NodeLoopOptions WithScrubs(NodeLoopOptions options) => ScrubDisk is null || _run.Swarm.SpansMonths
        ? options
        : options with { Node = options.Node with { Scrub = ColdFiles.Options } };
}
