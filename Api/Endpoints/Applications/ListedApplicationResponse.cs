using TimeMachine.Api.Endpoints.Declarations;

namespace TimeMachine.Api.Endpoints.Applications;

/// <summary>An application that has declared itself.</summary>
internal sealed class ListedApplicationResponse(string name, DeclarationRecord record)
{
    /// <summary>The name of the application.</summary>
    /// <example>shop</example>
    public string Id => name;

    /// <summary>The routes that it declares.</summary>
    public IEnumerable<DeclaredFieldsResponse> Routes => Declared(areRoutes: true);

    /// <summary>The schedules that it declares.</summary>
    public IEnumerable<DeclaredFieldsResponse> Schedules => Declared(areRoutes: false);

    /// <summary>The .NET client names an empty address for a pull route.</summary>
    private static bool IsEmptyAddress(RecordEntry entry, string field) =>
        field == "webhook_url" && entry.Set[field] == RecordHash.Of(JsonFields.Null);

    private IEnumerable<DeclaredFieldsResponse> Declared(bool areRoutes) =>
        from key in record.Keys
        let entry = record.Find(key)
        where key.IsRoute == areRoutes && entry.State == EntryState.Declared
        let fields = entry.Named.Where(field => !IsEmptyAddress(entry, field))
        select new DeclaredFieldsResponse(key.Id, areRoutes ? null : key.Collection, fields, entry.Type?.Class);
}

/// <summary>A route or a schedule that an application declares.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Collection">The collection of a schedule.</param>
/// <param name="Fields">The fields that each start of the application sets.</param>
/// <param name="JobType">The class of the job type whose route it is.</param>
internal sealed record DeclaredFieldsResponse(
    string Id, string? Collection, IEnumerable<string> Fields, string? JobType);

/// <summary>A page of the applications of a database.</summary>
/// <param name="Applications">In a stable order.</param>
/// <param name="Cursor">Send it as <c>cursor</c> to get the next page. <c>null</c> on the last page.</param>
internal sealed record ApplicationPageResponse(
    [property: MaxLength(Limits.PageItemsMax)] IEnumerable<ListedApplicationResponse> Applications,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Cursor);
