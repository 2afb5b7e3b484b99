using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace TimeMachine.Client;

/// <summary>Proves that <c>WebApplicationFactory</c> runs the current code. With Kestrel, it leaves no service behind,
/// and an application may have loaded its assembly without using it.</summary>
internal static class TestFactory
{
    public const string AssemblyName = "Microsoft.AspNetCore.Mvc.Testing";

    public static bool IsCaller() => AppDomain.CurrentDomain.GetAssemblies()
        .Where(static assembly => assembly.GetName().Name == AssemblyName)
        .Any(static factory => IsOnStack(factory) || HasStartedEntryPoint(factory));

    /// <summary>Only the start counts. The end of a factory's disposal can run unrelated code on its stack.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Tests are not trimmed.")]
    private static bool IsOnStack(Assembly factory) =>
        new StackTrace().GetFrames().Select(static frame => frame.GetMethod())
            .Any(method => method is { Name: "StartServer" or "EnsureServer" } && method.Module.Assembly == factory);

    /// <summary>The stack is lost at the program's first <c>await</c>, but the factory also marks its flow.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Tests are not trimmed.")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Tests are not trimmed.")]
    private static bool HasStartedEntryPoint(Assembly factory)
    {
        var mark = factory.GetType($"{HostPurpose.Resolver}+HostingListener")
            ?.GetField("_currentListener", BindingFlags.NonPublic | BindingFlags.Static)?.GetValue(null);
        return mark?.GetType().GetProperty(nameof(AsyncLocal<>.Value))?.GetValue(mark) is not null;
    }
}
