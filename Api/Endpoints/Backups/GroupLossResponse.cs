namespace TimeMachine.Api.Endpoints.Backups;

/// <summary>A group that has a loss.</summary>
internal readonly struct GroupLossResponse(GroupLoss loss)
{
    /// <summary>The vnode. Absent for the system group.</summary>
    public int? Vnode => loss.VNode;

    /// <summary><c>open</c> if the backup can fill a loss, <c>filled</c> if it has done so, and <c>earlier</c> if it
    /// began after all losses.</summary>
    [AllowedValues("open", "filled", "earlier")]
    public string State => loss.State;
}
