namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Compares three states of one route or schedule: what the code declares, what earlier code has set, and what
/// is stored. A stored value that the record does not explain is an operator's.</summary>
internal sealed class FieldPlan
{
    private readonly RecordEntry _entry;

    /// <summary>The hashes of the stored values that belong to the code before the request.</summary>
    private readonly Dictionary<string, string> _own = [];

    /// <summary>The fields that earlier code has set, and the values that they return to.</summary>
    private readonly JsonFields _leftovers = [];

    private readonly List<string> _unknown = [];

    public FieldPlan(WantedState wanted, StoredState? stored, RecordEntry? entry)
    {
        Wanted = wanted.WithEarlierTimes(stored);
        Stored = stored;
        _entry = entry ?? new RecordEntry();
        IsAdopted = stored is not null && entry is null or { State: EntryState.Gone };
        if (stored is not null)
        {
            Compare(stored.Fields);
        }
    }

    public WantedState Wanted { get; }

    /// <summary>The value for <see cref="RecordEntry.By"/>; null without a record.</summary>
    public string? Signature { get; init; }

    /// <summary>Whether it is a schedule whose route the code does not declare, and so does not follow.</summary>
    public bool HasForeignRoute { get; init; }

    /// <summary>The fields that a release without a record may have set.</summary>
    public IReadOnlyList<string> Unknown => _unknown;

    /// <summary>Null if it does not exist.</summary>
    public StoredState? Stored { get; }

    /// <summary>Whether the route or schedule was created without a recorded declaration.</summary>
    public bool IsAdopted { get; }

    /// <summary>The fields that the request returns to their defaults.</summary>
    public JsonFields Resets { get; } = [];

    /// <summary>An operator's changes to a schedule that was removed, and now returns.</summary>
    public JsonFields Restored => new((_entry.Kept ?? []).Where(kept =>
        !Wanted.Create.ContainsKey(kept.Key) && FieldRules.FitsTiming(kept.Key, Wanted.Create)));

    /// <summary>Whether the plan depends on the fields that other applications declare.</summary>
    public bool HasUnnamedFields => _leftovers.Count + _unknown.Count > 0;

    /// <summary>Whether it is a schedule that was paused for its removal, and that nobody has changed since.</summary>
    public bool Resumes => Stored is { IsPaused: true }
        && (_entry.PausedVersion == Stored.Version || _entry.PausedVersion == RecordEntry.AnyVersion);

    public bool IsChange =>
        Stored is null || Resets.Count > 0 || Wanted.HasCredentials || HasNewValues || Resumes || NeedsEqualPatch;

    private bool HasNewValues =>
        Wanted.Relative.Append("type").Any(IsNew) || (!IsApplied && Wanted.Named.Any(IsNew));

    /// <summary>Whether the stored values are this code's, in the form to which the node has rewritten them.</summary>
    private bool IsApplied => Stored is not null && Signature is not null && _entry.By == Signature
        && _entry.Intended is null
        && Wanted.Named.All(name => _entry.Set.GetValueOrDefault(name) == Stored.Fields.HashOfField(name));

    /// <summary>It connects a schedule to a route that was created again, and fails for a route that is going.
    /// </summary>
    private bool NeedsEqualPatch => Wanted.Key.IsRoute
        ? Stored!.Fields.ContainsKey("deleting")
        : HasForeignRoute || (Signature is not null && _entry is not { By: not null, Intended: null });

    /// <summary>Returns whether an entry has fields that the code no longer names.</summary>
    public static bool HasLeftovers(WantedState wanted, RecordEntry entry) => entry.Set.Any(field =>
        !wanted.Patch.ContainsKey(field.Key)
        && (!wanted.Create.ContainsKey(field.Key) || field.Value != wanted.HashOf(field.Key)));

    /// <summary>Keeps the fields that another application declares.</summary>
    public void Yield(RecordEntry ofOther)
    {
        foreach (var field in ofOther.Fields.Except(Wanted.Named))
        {
            _leftovers.Remove(field);
            _unknown.Remove(field);
            _own.Remove(field);
        }
    }

    /// <summary>Chooses the <see cref="Resets"/>.</summary>
    public void Decide(Resetting resetting)
    {
        if (Stored is null)
        {
            return;
        }

        // New values and old leftovers together would be a state that no code has declared, and may be invalid.
        if (resetting == Resetting.Now || (resetting == Resetting.WithNewValues && HasNewValues))
        {
            foreach (var (field, json) in _leftovers)
            {
                Resets[field] = json;
            }
        }

        // Whoever has set the dialect has set it for the stored expression.
        if (Wanted.HasPlainCron && IsNew(FieldRules.Cron) && Stored.Fields.ContainsKey(FieldRules.Dialect))
        {
            Resets[FieldRules.Dialect] = JsonFields.Null;
        }

        // The default of the first backoff depends on the longest one.
        if ((Resets.ContainsKey(FieldRules.BackoffMax) || IsNew(FieldRules.BackoffMax))
            && !Wanted.Patch.ContainsKey(FieldRules.BackoffInitial)
            && !FieldRules.FindChanged(Wanted.Key, Stored.Fields).Contains(FieldRules.BackoffInitial))
        {
            Resets[FieldRules.BackoffInitial] = JsonFields.Null;
        }
    }

    /// <summary>Records that the code has set both the old and the new values. If the process ends during the request,
    /// either may be stored.</summary>
    public void NoteIntent(RecordEntry entry)
    {
        entry.State = EntryState.Declared;
        entry.Set = WithOwnDefaults(new(_own));
        entry.Unknown = FindSuspects();
        entry.Defaults = Wanted.OwnDefaults.Any() ? [.. Wanted.OwnDefaults] : null;
        entry.Type = Wanted.Type;
        entry.UnwantedSince = null;
        NoteValues(entry);
    }

    /// <summary>Notes that the named values may be in force.</summary>
    public void NoteValues(RecordEntry entry)
    {
        var values = Wanted.Named.Select(field => RecordEntry.IntentOf(field, Wanted.HashOf(field)));
        entry.Intended = [.. values.Union(entry.Intended ?? [])];
    }

    /// <summary>Replaces the intent by the stored values.</summary>
    /// <param name="entry">The entry to change.</param>
    /// <param name="after">The state after the write; null if it is not known.</param>
    public void NoteResult(RecordEntry entry, StoredState? after)
    {
        // Another instance may have added fields since the intent, or have set those again that were reset.
        var set = entry.Set.Where(field => after is null || !Resets.ContainsKey(field.Key)).ToDictionary();
        foreach (var field in Wanted.Named)
        {
            set[field] = after?.Fields.HashOfField(field) ?? Wanted.HashOf(field);
        }

        entry.Set = WithOwnDefaults(set);
        entry.Intended = null;
        entry.Kept = null;
        entry.Version = Wanted.Key.IsRoute ? after?.Version : null;
        entry.PausedVersion = null;
    }

    /// <summary>Returns whether earlier code has set a field that this code does not name.</summary>
    public bool IsLeftover(string field) => _leftovers.ContainsKey(field);

    /// <summary>Returns whether the code has set the stored value of a field.</summary>
    public bool IsOwn(string field) => _own.ContainsKey(field);

    private void Compare(JsonFields stored)
    {
        foreach (var field in _entry.Fields.Union(Wanted.Named).Union(Wanted.OwnDefaults))
        {
            var hash = stored.HashOfField(field);
            var isWanted = Wanted.Create.ContainsKey(field) && hash == Wanted.HashOf(field);

            // A route of AddRoute has become that of a job type.
            var lacksOwnDefault = !IsAdopted && !_entry.Fields.Contains(field) && !stored.ContainsKey(field)
                && Wanted.OwnDefaults.Contains(field);
            if (isWanted || lacksOwnDefault || _entry.Explains(field, hash))
            {
                _own[field] = hash;
                if (!isWanted && !Wanted.Patch.ContainsKey(field))
                {
                    _leftovers[field] = Wanted.Create.GetValueOrDefault(field, JsonFields.Null);
                }
            }
        }

        _unknown.AddRange(FieldRules.FindChanged(Wanted.Key, stored).Except(Wanted.Named).Except(_own.Keys)
            .Where(field => IsAdopted || _entry.Unknown?.GetValueOrDefault(field) == stored.HashOfField(field)));
    }

    private bool IsNew(string field) => Wanted.Patch.ContainsKey(field) && !FieldRules.IsCredential(field)
        && Stored?.Fields.HashOfField(field) != Wanted.Patch.HashOfField(field);

    /// <summary>Returns the values to warn of at later starts. They include those that are reset now, because a
    /// rollback to a release without a record would set them again.</summary>
    /// <remarks>Operators often keep credentials out of the code, so those are reported only once.</remarks>
    private Dictionary<string, string>? FindSuspects()
    {
        var suspects = (_entry.Unknown ?? []).Where(field => !Wanted.Patch.ContainsKey(field.Key)).ToDictionary();
        foreach (var field in _unknown.Concat(Resets.Keys).Where(static field => !FieldRules.IsCredential(field)))
        {
            suspects[field] = Stored!.Fields.HashOfField(field);
        }

        return suspects.Count == 0 ? null : suspects;
    }

    /// <summary>If an operator has changed such a field, its hash does not match, and so the change stays.</summary>
    private Dictionary<string, string> WithOwnDefaults(Dictionary<string, string> set)
    {
        foreach (var field in Wanted.OwnDefaults)
        {
            set.TryAdd(field, Wanted.HashOf(field));
        }

        return set.OrderBy(static field => field.Key, StringComparer.Ordinal).ToDictionary();
    }
}

/// <summary>When the fields that the code no longer names return to their defaults.</summary>
internal enum Resetting
{
    /// <summary>Several programs share the record, and one of them may still name the fields.</summary>
    Never,

    /// <summary>The start may still fail, or other code that declares the same thing still runs.</summary>
    WithNewValues,

    Now,
}
