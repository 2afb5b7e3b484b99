namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Keeps an application from running the jobs of another one whose job type has the same name.</summary>
internal sealed class TypeNames(DeclarationContext context)
{
    /// <summary>Refuses each job type whose name another application has for another class.</summary>
    /// <param name="recorded">The types that this record already has are left out; null to check all.</param>
    /// <returns>The routes of the refused types.</returns>
    public async Task<List<DeclaredKey>> RefuseTakenAsync(DeclarationRecord? recorded)
    {
        var taken = new List<DeclaredKey>();
        var types = context.Wanted.FindAll(one => one.Type is not null && TypeOf(recorded, one.Key) != one.Type);
        var others = types.Count > 0 ? await context.Store.ReadAllAsync() : [];
        others.Remove(context.Instance.Application);
        foreach (var (key, own) in types.Select(static one => (one.Key, one.Type!)))
        {
            foreach (var (name, other) in others)
            {
                if (TypeOf(other, key) is { } type && type.Class != own.Class && !(type.IsNamed && own.IsNamed))
                {
                    taken.Add(key);
                    context.Report.Refusals.Enqueue(context.Calls.Explain(key, RefusalOf(name, type, own)));
                }
            }
        }

        return taken;
    }

    private static DeclaredType? TypeOf(DeclarationRecord? record, DeclaredKey route) =>
        record?.Find(route) is { State: EntryState.Declared } entry ? entry.Type : null;

    private ErrorReply RefusalOf(string application, DeclaredType other, DeclaredType own)
    {
        const string Remedy = "To keep them apart, set another Name for one job type, or another Database. To share "
            + "the jobs, set this Name in both.";
        var deletion = DeclaredKey.OfRecord(application).Deletion;
        var text = context.MayRead
            ? $"The application '{application}' handles its jobs as {other.Class}, and this one as {own.Class}. "
                + $"{Remedy} If that application no longer exists or was renamed, call {deletion}."
            : $"Another application handles its jobs as another class. {Remedy}";
        return new(ErrorCodes.RouteExists, text);
    }
}
