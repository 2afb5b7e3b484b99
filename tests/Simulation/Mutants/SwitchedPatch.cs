using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace TimeMachine.Simulation.Mutants;

/// <summary>Puts a patch behind <see cref="MutantSwitch"/>. A patched copy of the smallest statement or expression
/// body is inserted before the original, so the patches of different bugs never overlap.</summary>
internal static class SwitchedPatch
{
    /// <summary>Finds the code that a switch can replace.</summary>
    /// <returns>Null if the span is outside a body, as a constant is.</returns>
    public static SyntaxNode? PlaceOf(SyntaxNode root, TextSpan span) => root.FindToken(span.Start).Parent!
        .AncestorsAndSelf()
        .FirstOrDefault(node => IsReplaceable(node) && Encloses(node, span));

    /// <summary>Returns a place's statements, with the changes that lie inside it.</summary>
    public static string Statements(SyntaxNode place, IEnumerable<TextChange> changes)
    {
        var span = SpanOf(place);
        var inside = changes.Where(change => span.Contains(change.Span))
            .Select(change => new TextChange(new(change.Span.Start - span.Start, change.Span.Length), change.NewText!));
        return Prefix(place) + place.SyntaxTree.GetText().GetSubText(span).WithChanges(inside);
    }

    /// <summary>Returns a file's text with a switch at each place.</summary>
    public static string Apply(SyntaxTree tree, IEnumerable<(SyntaxNode Place, int Number, string Statements)> bugs)
    {
        var changes = new List<TextChange>();
        foreach (var group in bugs.GroupBy(bug => bug.Place))
        {
            var place = group.Key;
            var span = SpanOf(place);
            var branches = string.Concat(group.Select(
                bug => $"if (global::{typeof(MutantSwitch)}.IsOn({bug.Number})) {{ {bug.Statements}\n}} else "));
            changes.Add(new(TextSpan.FromBounds(place.SpanStart, span.Start), Opening(place, branches)));
            changes.Add(new(new TextSpan(span.End, 0), IsGetter(place) ? " } } }" : " } }"));
        }

        return tree.GetText().WithChanges(changes).ToString();
    }

    private static string Opening(SyntaxNode place, string branches) =>
        (IsGetter(place) ? "{ get " : "") + $"{{ {branches}{{ {Prefix(place)}";

    // Later statements may use the variables that a statement declares.
    private static bool IsReplaceable(SyntaxNode node) => node switch
    {
        BlockSyntax or ArrowExpressionClauseSyntax => true,
        LocalDeclarationStatementSyntax or LocalFunctionStatementSyntax => false,
        StatementSyntax { Parent: BlockSyntax or SwitchSectionSyntax } =>
            !node.DescendantNodes().OfType<SingleVariableDesignationSyntax>().Any(),
        _ => false,
    };

    // A patch of a block's brace may add a statement outside the block.
    private static bool Encloses(SyntaxNode place, TextSpan span) => place is BlockSyntax
        ? place.SpanStart < span.Start && span.End < place.Span.End
        : SpanOf(place).Contains(span);

    private static TextSpan SpanOf(SyntaxNode place) => place is ArrowExpressionClauseSyntax body
        ? TextSpan.FromBounds(body.ArrowToken.Span.End, body.Parent!.Span.End)
        : place.Span;

    private static bool IsGetter(SyntaxNode place) => place.Parent is BasePropertyDeclarationSyntax;

    private static string Prefix(SyntaxNode place) =>
        place is ArrowExpressionClauseSyntax && ReturnsValue(place.Parent!) ? "return " : "";

    private static bool ReturnsValue(SyntaxNode member) => member switch
    {
        MethodDeclarationSyntax method => IsValue(method.ReturnType, method.Modifiers),
        LocalFunctionStatementSyntax function => IsValue(function.ReturnType, function.Modifiers),
        AccessorDeclarationSyntax => member.IsKind(SyntaxKind.GetAccessorDeclaration),
        _ => member is not ConstructorDeclarationSyntax,
    };

    private static bool IsValue(TypeSyntax type, SyntaxTokenList modifiers) =>
        modifiers.Any(SyntaxKind.AsyncKeyword) ? type is GenericNameSyntax : $"{type}" != "void";
}
