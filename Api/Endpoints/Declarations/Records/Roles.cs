namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Under a name that nobody has chosen, an instance may be another role or program, and not a new version.
/// This notes the evidence of that in the record. It only ever prevents a removal.</summary>
internal static class Roles
{
    /// <summary>Each application with an exclusive group declares this route.</summary>
    private static readonly string LocksKey = DeclaredKey.OfRoute("exclusive-locks").Hash;

    /// <summary>Compares an instance with the previous start, and with the codes that run.</summary>
    /// <param name="record">The record to change.</param>
    /// <param name="instance">The instance.</param>
    /// <param name="keys">The hashes of its declarations.</param>
    public static void Note(DeclarationRecord record, Instance instance, HashSet<string> keys)
    {
        if (!instance.HasDefaultName)
        {
            record.IsShared = false;
            record.OfRoles = null;
            return;
        }

        var declared = record.Keys.Where(key => record.Find(key)!.State == EntryState.Declared);
        var others = record.Codes.Select(static code => new PreviousStart(code.Keys) { Build = code.Build })
            .Append(record.LastStart ?? new([.. declared.Select(static key => key.Hash)]));
        var ofRoles = record.OfRoles ?? [];
        foreach (var other in others.Where(other => MayBeRole(other, instance, keys)))
        {
            ofRoles.UnionWith(keys.Except(other.Keys).Concat(other.Keys.Except(keys)));
        }

        ofRoles.IntersectWith(record.Keys.Select(static key => key.Hash).Concat(keys));
        record.OfRoles = ofRoles.Count > 0 ? ofRoles : null;
    }

    /// <summary>The directory of a local node belongs to one program, so only its build counts there.</summary>
    private static bool MayBeRole(PreviousStart other, Instance instance, HashSet<string> keys)
    {
        var own = keys.Except([LocksKey]).ToList();
        var isUnrelated = own.Count > 0 && other.Keys.Any(static key => key != LocksKey) && !other.Keys.Overlaps(own);
        return (other.Build is not null && other.Build == instance.Build) || (isUnrelated && instance.Lock is null);
    }
}
