using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace TimeMachine.Architecture.Tests;

/// <summary>Lists the types and members that the packages offer to applications.</summary>
internal static class PublicMembers
{
    private static readonly string[] Assemblies =
    [
        "Api", "Aspire.Hosting", "AspNetCore", "Client", "EntityFrameworkCore", "Grains", "Grains.Interfaces", "Local",
        "MassTransit", "Orleans", "OrleansClient", "Testing",
    ];

    /// <summary>The types of Api and Grains that a host needs. The others are public only for the node's own projects.
    /// </summary>
    private static readonly string[] HostingTypes =
    [
        "TimeMachineApi", "ApiOptions", "ApiKeyOptions", "IReadiness", "ReadinessReport", "SignInOptions",
        "GrantOptions", "LinkOptions", "TimeMachineSiloExtensions", "WebhookOptions", "NodeServiceOptions",
        "NodeSettings", "NodeStartProblem", "NodeUse", "INode",
    ];

    private static readonly SymbolDisplayFormat MemberFormat = new(
        genericsOptions: SymbolDisplayGenericsOptions.IncludeTypeParameters,
        memberOptions: SymbolDisplayMemberOptions.IncludeType | SymbolDisplayMemberOptions.IncludeParameters
            | SymbolDisplayMemberOptions.IncludeModifiers | SymbolDisplayMemberOptions.IncludeConstantValue,
        parameterOptions: SymbolDisplayParameterOptions.IncludeType | SymbolDisplayParameterOptions.IncludeName
            | SymbolDisplayParameterOptions.IncludeModifiers | SymbolDisplayParameterOptions.IncludeDefaultValue
            | SymbolDisplayParameterOptions.IncludeExtensionThis,
        propertyStyle: SymbolDisplayPropertyStyle.ShowReadWriteDescriptor,
        miscellaneousOptions: SymbolDisplayMiscellaneousOptions.UseSpecialTypes
            | SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier
            | SymbolDisplayMiscellaneousOptions.AllowDefaultLiteral);

    public static IEnumerable<string> Lines()
    {
        var files = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Union(Directory.GetFiles(AppContext.BaseDirectory, "TimeMachine.*.dll"));
        var compilation = CSharpCompilation.Create(
            assemblyName: null, references: files.Select(file => MetadataReference.CreateFromFile(file)));
        var assemblies = compilation.SourceModule.ReferencedAssemblySymbols;
        return Assemblies.SelectMany(name => LinesOf(assemblies.Single(one => one.Name == $"TimeMachine.{name}")));
    }

    private static IEnumerable<string> LinesOf(IAssemblySymbol assembly) => TypesIn(assembly.GlobalNamespace)
        .Where(type => assembly.Name is not ("TimeMachine.Api" or "TimeMachine.Grains")
            || HostingTypes.Contains(type.Name))
        .OrderBy(type => type.ToDisplayString(), StringComparer.Ordinal)
        .SelectMany(LinesOf)
        .Prepend($"# {assembly.Name}");

    private static IEnumerable<string> LinesOf(INamedTypeSymbol type) => type.GetMembers()
        .Where(member => IsVisible(member) && member is not INamedTypeSymbol && !IsGenerated(member))
        .OrderBy(member => member.Name, StringComparer.Ordinal)
        .ThenBy(member => member.ToDisplayString(), StringComparer.Ordinal)
        .Select(member => "  " + member.ToDisplayString(MemberFormat))
        .Prepend(type.ToDisplayString());

    /// <summary>Orleans generates public types in namespaces of its own.</summary>
    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol parent) => parent.GetMembers()
        .SelectMany(member => member switch
        {
            INamespaceSymbol { Name: not "OrleansCodeGen" } inner => TypesIn(inner),
            INamedTypeSymbol type when IsVisible(type) => TypesIn(type).Prepend(type),
            _ => [],
        });

    private static bool IsVisible(ISymbol symbol) => symbol.DeclaredAccessibility
        is Accessibility.Public or Accessibility.Protected or Accessibility.ProtectedOrInternal;

    /// <summary>Finds accessors, and the members that each record, struct or enum has.</summary>
    private static bool IsGenerated(ISymbol member) =>
        member is IMethodSymbol { AssociatedSymbol: not null } or { IsImplicitlyDeclared: true }
        || member.GetAttributes().Any(mark => mark.AttributeClass?.Name == "CompilerGeneratedAttribute");
}
