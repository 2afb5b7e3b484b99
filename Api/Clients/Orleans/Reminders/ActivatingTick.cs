namespace TimeMachine.Orleans;

/// <summary>Tells the provider that a tick is activating the grain that calls it. Orleans passes the context of the
/// activating request to <c>OnActivateAsync</c>.</summary>
/// <remarks>Many grains register there with a due time of zero, and deactivate after each tick. If that registration
/// ticked at once, the grain would be activated again without end.</remarks>
internal static class ActivatingTick
{
    private const string Key = "timemachine.tick";

    public static void Begin(string grain) => RequestContext.Set(Key, grain);

    public static void End() => RequestContext.Remove(Key);

    public static bool IsFor(string grain) => RequestContext.Get(Key) as string == grain;
}
