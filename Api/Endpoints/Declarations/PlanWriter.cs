using System.Collections.Concurrent;

namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Writes the routes or the schedules of some plans. A refusal goes into the report.</summary>
internal sealed class PlanWriter(DeclarationContext context)
{
    /// <returns>The new version for each plan that was not refused, or null for a schedule without a time in the
    /// future. The whole result is null if somebody else has come between the read and a write.</returns>
    /// <exception cref="RefusedException">A later try may succeed.</exception>
    public async Task<Dictionary<FieldPlan, long?>?> TryWriteAsync(List<FieldPlan> plans)
    {
        var versions = new ConcurrentDictionary<FieldPlan, long?>();
        var refusals = new ConcurrentDictionary<FieldPlan, RefusedException>();
        var needsOther = plans.ToLookup(static plan => plan.Wanted.Patch.ContainsKey(FieldRules.OnDead));
        foreach (var together in needsOther[false].Chunk(DeclaredCalls.CallsMax).Concat(needsOther[true].Chunk(1)))
        {
            await Task.WhenAll(together.Select(TryAsync));
            if (together.Any(plan => refusals.TryGetValue(plan, out var refusal) && IsConflict(refusal.Error, plan)))
            {
                return null;
            }

            if (refusals.FirstOrDefault(static one => !one.Value.IsFinal) is { Key: { } failed, Value: var failure })
            {
                throw new RefusedException(context.Calls.Explain(failed.Wanted.Key, failure.Error));
            }
        }

        foreach (var plan in plans.Where(refusals.ContainsKey))
        {
            context.Report.Refusals.Enqueue(context.Calls.Explain(plan.Wanted.Key, refusals[plan].Error));
        }

        return plans.Where(versions.ContainsKey).ToDictionary(static plan => plan, plan => versions[plan]);

        async Task TryAsync(FieldPlan plan)
        {
            try
            {
                versions[plan] = await WriteAsync(plan);
            }
            catch (RefusedException refusal)
            {
                refusals[plan] = refusal;
            }
        }
    }

    private static bool IsConflict(ErrorReply refusal, FieldPlan plan) =>
        refusal.Code is ErrorCodes.VersionMismatch or ErrorCodes.ScheduleNotFound
        || (plan.Wanted.Key.IsRoute && plan.Stored is not null && refusal.Code == ErrorCodes.RouteNotFound);

    private async Task<long?> WriteAsync(FieldPlan plan)
    {
        var wanted = plan.Wanted;
        if (plan.Stored is not { } stored)
        {
            return await CreateAsync(plan);
        }

        if (!plan.IsChange)
        {
            return stored.Version;
        }

        var version = plan.Resumes ? await context.Calls.ResumeAsync(wanted.Key, stored.Version) : stored.Version;
        var patch = wanted.PatchOf(stored).With(plan.Resets);
        return await context.Calls.PatchAsync(wanted.Key, patch, plan.Resets.Count > 0 ? version : null);
    }

    private async Task<long?> CreateAsync(FieldPlan plan)
    {
        var (key, fields) = (plan.Wanted.Key, plan.Wanted.Create);
        try
        {
            return await context.Calls.CreateAsync(key, fields.With(plan.Restored));
        }
        catch (RefusedException refusal) when (plan.Restored.Count > 0
            && refusal.Error.Code is ErrorCodes.InvalidRequest or ErrorCodes.RouteNotFound)
        {
            var version = await context.Calls.CreateAsync(key, fields);
            var lost = string.Join(", ", plan.Restored.Keys);
            var reason = context.MayRead ? $" {refusal.Message}" : "";
            context.Report.Warn($"The {key.Name} has returned without an operator's {lost}.{reason}");
            return version;
        }
    }
}
