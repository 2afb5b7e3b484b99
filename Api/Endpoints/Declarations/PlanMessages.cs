namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Tells an application what a plan has changed, and what is in force although its code does not name it.
/// </summary>
internal static class PlanMessages
{
    /// <param name="context">The request.</param>
    /// <param name="plan">A plan that has been carried out.</param>
    /// <param name="after">The route or schedule as it is now.</param>
    public static void Report(DeclarationContext context, FieldPlan plan, StoredState after)
    {
        var key = plan.Wanted.Key;
        if (plan.Stored is not { } before)
        {
            context.Report.Changes.Enqueue($"The {key.Name} was created.");
            return;
        }

        var changed = plan.Wanted.Named.Union(plan.Resets.Keys)
            .Where(field => before.Fields.HashOfField(field) != after.Fields.HashOfField(field))
            .Select(field => context.MayRead && IsShown(field) ? ChangeOf(field, before, after) : field).ToList();
        if (changed.Count > 0)
        {
            var list = string.Join(", ", changed);
            context.Report.Changes.Enqueue($"The {key.Name} was changed to follow the code: {list}.");
        }

        if (plan.Resumes)
        {
            context.Report.Changes.Enqueue($"The {key.Name} was resumed, because the code declares it again.");
        }

        if (context.MayRead)
        {
            context.Report.Warn(key, plan.IsChange ? null : after.Schedule?.Warning);
            FindWarnings(plan, before, after.Fields).ToList().ForEach(context.Report.Warn);
        }
    }

    /// <summary>The text goes into logs, and an address may have a secret in its path.</summary>
    private static bool IsShown(string field) =>
        field is not ("meta" or "tags" or "webhook_url") && !FieldRules.IsCredential(field);

    private static string ChangeOf(string field, StoredState before, StoredState after) =>
        $"{field} from {before.Fields.GetValueOrDefault(field, JsonFields.Null)} "
        + $"to {after.Fields.GetValueOrDefault(field, JsonFields.Null)}";

    private static IEnumerable<string> FindWarnings(FieldPlan plan, StoredState before, JsonFields after)
    {
        var name = plan.Wanted.Key.Name;
        var fields = plan.Unknown.Where(field => after.HashOfField(field) == before.Fields.HashOfField(field)).ToList();
        if (plan.Wanted.HasPlainCron && after.TextOf(FieldRules.Dialect) is { } dialect
            && !plan.IsLeftover(FieldRules.Dialect))
        {
            fields.Remove(FieldRules.Dialect);
            yield return $"The {name} is read in the dialect {dialect}, which the code does not name. To keep it, set "
                + "Dialect. To remove it, set Dialect for one start, and then remove that option.";
        }

        if (fields.Count > 0)
        {
            var values = fields.Select(field => IsShown(field) ? $"{field} = {after[field]}" : field);
            yield return $"The {name} has {string.Join(", ", values)}, which the code does not name. Earlier code or "
                + "an operator may have set this, so it stays. To keep a value, name it in the code. To reset it, "
                + "name it for one start, and then remove it.";
        }

        if (plan.Resets.ContainsKey(FieldRules.Dialect) && !plan.IsOwn(FieldRules.Dialect))
        {
            yield return $"The {name} has a new expression, so it has lost the dialect "
                + $"{before.Fields.TextOf(FieldRules.Dialect)} of the old one. If it needs one, set Dialect.";
        }

        var moved = FieldRules.Beginnings.Where(field => after.HashOfField(field) != before.Fields.HashOfField(field));
        foreach (var field in moved.Where(field => plan.Wanted.IsLater(field, before)))
        {
            yield return $"The {name} has a later {field} than before. If the code computes it from the date, each "
                + "start can postpone the next run again. Name a fixed time then.";
        }
    }
}
