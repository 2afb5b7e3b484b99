using TimeMachine.Core.Node.Salvage;

namespace TimeMachine.Storage.Repair;

/// <summary>What a <see cref="NodeRepair"/> has done.</summary>
public sealed record RepairReport
{
    /// <summary>The repaired groups. It is empty if this run has only finished an interrupted repair.</summary>
    public IReadOnlyList<SalvageResult> Groups { get; init; } = [];

    /// <summary>The damaged groups that have other voters, and were not repaired.</summary>
    public IReadOnlyList<GroupId> LeftToPeers { get; init; } = [];

    /// <summary>The report's file, which is beside the damaged stores; null if nothing was changed.</summary>
    public string? File { get; init; }

    /// <summary>The report for the operator.</summary>
    public string Text { get; init; } = "";

    /// <summary>Whether anything of <see cref="Groups"/> may be lost or in doubt.</summary>
    public bool HasLoss => Groups.Any(static group => !group.IsExact);
}
