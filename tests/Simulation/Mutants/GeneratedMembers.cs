using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace TimeMachine.Simulation.Mutants;

/// <summary>Stands in for the source generators, which a mutant's compilation does not run. Log methods become empty,
/// and regular expressions and JSON contracts are built when they are used.</summary>
internal sealed class GeneratedMembers : CSharpSyntaxRewriter
{
    public override SyntaxNode? VisitClassDeclaration(ClassDeclarationSyntax node)
    {
        if ($"{node.BaseList?.Types}" != "JsonSerializerContext")
        {
            return base.VisitClassDeclaration(node);
        }

        var contracts = node.DescendantNodes().OfType<TypeOfExpressionSyntax>().Select(static one =>
            $"public System.Text.Json.Serialization.Metadata.JsonTypeInfo<{one.Type}> {one.Type} => "
            + $"System.Text.Json.JsonSerializerOptions.Default.GetTypeInfo<{one.Type}>();");
        var name = node.Identifier;
        var options = $"public static implicit operator System.Text.Json.JsonSerializerOptions({name} _) => new();";
        var members = $"public static {name} Default => new(); {options} {string.Concat(contracts)}";
        return SyntaxFactory.ParseMemberDeclaration($"internal class {name} {{ {members} }}\n");
    }

    public override SyntaxNode? VisitMethodDeclaration(MethodDeclarationSyntax node) =>
        Complete(node, $"{node.ReturnType} {node.Identifier}{node.ParameterList}");

    public override SyntaxNode? VisitPropertyDeclaration(PropertyDeclarationSyntax node) =>
        Complete(node, $"{node.Type} {node.Identifier}");

    private static MemberDeclarationSyntax Complete(MemberDeclarationSyntax member, string signature)
    {
        // A partial member without an attribute has a handwritten body.
        if (!member.Modifiers.Any(SyntaxKind.PartialKeyword) || member.AttributeLists.Count == 0)
        {
            return member;
        }

        var modifiers = member.Modifiers.Where(static word => !word.IsKind(SyntaxKind.PartialKeyword));
        var attribute = member.AttributeLists.Single().Attributes.Single();
        var body = $"{attribute.Name}" == "GeneratedRegex" ? $"=> new{attribute.ArgumentList};" : "{ }";
        return SyntaxFactory.ParseMemberDeclaration($"{string.Join(' ', modifiers)} {signature} {body}\n")!;
    }
}
