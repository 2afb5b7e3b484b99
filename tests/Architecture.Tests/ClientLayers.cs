using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace TimeMachine.Architecture.Tests;

/// <summary>The top folders of the .NET client are layers, and each uses only those below it.</summary>
/// <remarks>They share one namespace, so a name belongs to the layer of the file that declares it. Links in comments
/// may point upwards.</remarks>
internal static class ClientLayers
{
    public const string Folder = "Api/Clients/Client";

    private const string GlobalUsings = """
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Text.Json;
        global using System.Text.Json.Serialization;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    /// <summary>The lowest comes first. docs/develop/clients.md shows the same table.</summary>
    private static readonly string[] Layers = ["Connection", "Rest", "Workers", "Typed"];

    /// <summary>Compiles files of the client in memory, without the members that its generators add.</summary>
    public static CSharpCompilation Compile(IEnumerable<(string Path, string Text)> files) =>
        CoreCompilation.Of(files.Append(("ClientUsings.cs", GlobalUsings)));

    /// <summary>Returns each file outside the layers, and each name of a higher layer, once a file and name.</summary>
    public static IEnumerable<string> Findings(CSharpCompilation compilation) =>
        CoreCompilation.ModelsOf(compilation)
            .Where(model => model.SyntaxTree.FilePath.StartsWith(Folder, StringComparison.Ordinal))
            .SelectMany(Findings);

    private static IEnumerable<string> Findings(SemanticModel model)
    {
        var tree = model.SyntaxTree;
        var own = LayerOf(tree);
        if (own < 0)
        {
            return [$"{tree.FilePath}: the file is in no layer"];
        }

        var names = own == Layers.Length - 1 ? [] : tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>();
        return names.SelectMany(name => SymbolsOf(model.GetSymbolInfo(name)))
            .Where(symbol => LayerOf(symbol) > own)
            .Select(symbol => $"{tree.FilePath}: {Layers[own]} uses {NameOf(symbol)} of {Layers[LayerOf(symbol)]}")
            .Distinct();
    }

    /// <summary>A call that has a generated member as an argument may have only candidates.</summary>
    private static ImmutableArray<ISymbol> SymbolsOf(SymbolInfo found) =>
        found.Symbol is { } symbol ? [symbol] : found.CandidateSymbols;

    private static string NameOf(ISymbol symbol) =>
        symbol is IMethodSymbol { MethodKind: MethodKind.Constructor } ? symbol.ContainingType.Name : symbol.Name;

    /// <summary>A partial class belongs to its lowest layer. A higher one may add members to it.</summary>
    private static int LayerOf(ISymbol symbol) =>
        symbol.Locations.Select(place => LayerOf(place.SourceTree)).DefaultIfEmpty(-1).Min();

    /// <returns>-1 outside the layers.</returns>
    private static int LayerOf(SyntaxTree? tree) => Array.FindIndex(
        Layers, layer => tree?.FilePath.StartsWith($"{Folder}/{layer}/", StringComparison.Ordinal) == true);
}
