using TimeMachine.Cli.Files;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Cli.Definitions;

/// <summary>What a file defines.</summary>
internal sealed class DefinitionSet(Problems problems, DefinitionBudget budget)
{
    private readonly Dictionary<(Scope, string), Definition> _all = [];

    /// <summary>The scopes that the file names, even without content. Nothing outside them is deleted.</summary>
    public HashSet<Scope> Scopes { get; } = [];

    /// <summary>Whether it has items of a list, which may be one page or a selection.</summary>
    public bool HasListItems { get; set; }

    public IEnumerable<Definition> All => _all.Values.OrderBy(static one => one.Scope.Kind);

    public bool Contains(Scope scope, string id) => _all.ContainsKey((scope, id));

    public void Add(Definition definition)
    {
        budget.Add(definition);
        var scope = definition.Scope;
        var invalid = NameRules.Check("db", scope.Database) ?? NameRules.Check("collection", scope.Names[^1]);
        if (invalid is null && _all.TryAdd((scope, definition.Id), definition))
        {
            Scopes.Add(scope);
            return;
        }

        problems.Add(definition.Refuse(invalid?.Message ?? $"The file has this {scope.Word} twice.").Message);
    }
}
