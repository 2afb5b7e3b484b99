namespace TimeMachine.Core.Catalog;

/// <summary>A change of some fields of a route. It is applied to the route's current state, so two edits of different
/// fields never undo each other.</summary>
/// <param name="Values">The new values. A header with an empty value keeps its current value. Each empty secret is
/// replaced by the next of the route's current secrets. An initial backoff of 0 selects the default. They
/// always have the type of the route, even if the lease is not set.</param>
/// <param name="Fields">The fields to set.</param>
public readonly record struct RouteEdit(Route Values, RouteFields Fields)
{
    /// <summary>Applies the edit, and returns None or the reason why the edit is invalid.</summary>
    /// <param name="present">The current route. If it is null, fields that are not set get their defaults.</param>
    /// <param name="edited">The new route, still with the revisions of <paramref name="present"/>.</param>
    public RouteEditProblem TryApply(Route? present, out Route edited)
    {
        var blank = new Route { Key = Values.Key, WebhookUrl = "", LeaseMs = Values.LeaseMs };
        var old = present ?? blank;
        if (old.IsStandIn)
        {
            // The first edit defines the route. It is still older than the jobs that have waited for it.
            var ofType = Values.IsPull
                ? old
                : RouteFieldTable.Copy(RouteFields.IsPaused, old, blank) with { Revision = old.Revision };
            old = ofType with { Created = Route.CreatedBeforeAll };
        }

        edited = RouteFieldTable.Copy(Fields, Values, old);
        if (Has(RouteFields.BackoffInitialMs) && Values.BackoffInitialMs <= 0)
        {
            edited = edited with { BackoffInitialMs = Math.Min(Route.BackoffInitialMsDefault, edited.BackoffMaxMs) };
        }

        if (old.IsPull != Values.IsPull)
        {
            return RouteEditProblem.OtherType;
        }

        var headers = old.Headers;
        if (Has(RouteFields.Headers) && !TryMergeHeaders(old, out headers))
        {
            return RouteEditProblem.HeaderWithoutValue;
        }

        var secrets = old.Secrets;
        if (Has(RouteFields.Secrets) && !TryMergeSecrets(old, out secrets))
        {
            return RouteEditProblem.SecretWithoutValue;
        }

        edited = edited with { Headers = headers, Secrets = secrets };
        return ProblemOf(edited);
    }

    private bool Has(RouteFields field) => (Fields & field) != 0;

    private bool TryMergeHeaders(Route old, out IReadOnlyList<RouteHeader> headers)
    {
        RouteHeader[] merged = [.. Values.Headers];
        headers = merged;
        for (var i = 0; i < merged.Length; i++)
        {
            if (merged[i].Value.Length == 0)
            {
                merged[i] = merged[i] with { Value = ValueOf(old.Headers, merged[i].Name) };
            }

            if (merged[i].Value.Length == 0)
            {
                return false;
            }
        }

        return true;
    }

    private static string ValueOf(IReadOnlyList<RouteHeader> headers, string name)
    {
        foreach (var header in headers)
        {
            if (header.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                return header.Value;
            }
        }

        return "";
    }

    private bool TryMergeSecrets(Route old, out IReadOnlyList<ReadOnlyMemory<byte>> secrets)
    {
        ReadOnlyMemory<byte>[] merged = [.. Values.Secrets];
        secrets = merged;
        var next = 0;
        for (var i = 0; i < merged.Length; i++)
        {
            if (merged[i].IsEmpty && next == old.Secrets.Count)
            {
                return false;
            }

            if (merged[i].IsEmpty)
            {
                merged[i] = old.Secrets[next++];
            }
        }

        return true;
    }

    private RouteEditProblem ProblemOf(Route edited)
    {
        var setsBackoff = Has(RouteFields.BackoffInitialMs | RouteFields.BackoffMaxMs);
        if (setsBackoff && edited.BackoffInitialMs > edited.BackoffMaxMs)
        {
            return RouteEditProblem.BackoffTooLong;
        }

        if (RouteCodec.BytesOf(edited) > RouteLimits.RouteBytesMax)
        {
            return RouteEditProblem.TooLarge;
        }

        return RouteCodec.IsValid(edited) ? RouteEditProblem.None : RouteEditProblem.OutOfRange;
    }
}
