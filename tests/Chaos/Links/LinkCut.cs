namespace TimeMachine.Chaos.Links;

/// <summary>The packets from one host to another are dropped, and perhaps those of the other direction.</summary>
internal sealed record LinkCut(int From, int To, bool IsBothWays)
{
    /// <summary>Any six rounds in a row cut each link once in one direction, and once in both.</summary>
    public static LinkCut OfRound(int round) => new(
        (round % HostNetwork.HostCount) + 1, ((round + 1) % HostNetwork.HostCount) + 1, IsBothWays: round % 2 == 1);

    public override string ToString() => $"node{From} {(IsBothWays ? "<->" : "->")} node{To}";
}
