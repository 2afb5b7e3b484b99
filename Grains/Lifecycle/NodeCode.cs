using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Loads and compiles the node's code before it is needed. It works on the calling thread, runs none of the
/// code, and skips generic methods and types.</summary>
public static class NodeCode
{
    private const string OnlyWhatExists = "Code that was trimmed needs no compilation.";

    private const BindingFlags Declared = BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.Instance | BindingFlags.Static;

    /// <summary>In the order in which a start needs them, and without their inner namespaces.</summary>
    private static readonly string[] StartNamespaces =
    [
        "TimeMachine.Core.Loop", "TimeMachine.Core.Log", "TimeMachine.Core.Engine", "TimeMachine.Core.Raft",
        "TimeMachine.Core.Node", "TimeMachine.Storage.JobStore", "TimeMachine.Core.SystemGroup",
        "TimeMachine.Core.Triggering", "TimeMachine.Core.Cluster", "TimeMachine.Core.Jobs",
        "TimeMachine.Grains.Hosting", "TimeMachine.Grains.Lifecycle", "TimeMachine.Grains.Front",
    ];

    private static readonly string[] LeaderNamespaces =
    [
        "TimeMachine.Core.Triggering", "TimeMachine.Core.Node", "TimeMachine.Core.Raft", "TimeMachine.Core.Permits",
        "TimeMachine.Core.Calls", "TimeMachine.Core.Routing", "TimeMachine.Core.Jobs", "TimeMachine.Grains.Delivery",
        "TimeMachine.Grains.Hosting", "TimeMachine.Grains.Activities", "TimeMachine.Grains.Metrics",
    ];

    /// <summary>Compiles the code that reads the disk and stores the first job.</summary>
    public static void CompileForStart()
    {
        var types = ListTypes().ToLookup(static type => type.Namespace);
        Compile(StartNamespaces.SelectMany(name => types[name]), CancellationToken.None);
    }

    /// <summary>Compiles the code that a leader runs. Otherwise the node's thread would compile it when it gets its
    /// first vnodes, while their jobs are due.</summary>
    public static void CompileForLeader(CancellationToken cancellation) =>
        Compile(ListTypes().Where(IsOfLeader), cancellation);

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = OnlyWhatExists)]
    private static IEnumerable<Type> ListTypes() => new[] { typeof(GroupId), typeof(IFileSystem), typeof(NodeCode) }
        .SelectMany(static type => type.Assembly.GetTypes())
        .Where(static type => !type.ContainsGenericParameters && !type.IsSubclassOf(typeof(Delegate)));

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = OnlyWhatExists)]
    private static void Compile(IEnumerable<Type> types, CancellationToken cancellation)
    {
        foreach (var type in types)
        {
            cancellation.ThrowIfCancellationRequested();
            MethodBase[] methods = [.. type.GetMethods(Declared), .. type.GetConstructors(Declared)];
            foreach (var method in methods.Where(IsNeeded))
            {
                RuntimeHelpers.PrepareMethod(method.MethodHandle);
            }
        }
    }

    private static bool IsOfLeader(Type type) =>
        Array.Exists(LeaderNamespaces, name => type.Namespace?.StartsWith(name, StringComparison.Ordinal) == true);

    /// <summary>Most of the methods that the compiler adds to records are never called. A native function may not
    /// exist on this system.</summary>
    private static bool IsNeeded(MethodBase method) => !method.IsAbstract && !method.ContainsGenericParameters
        && !method.Attributes.HasFlag(MethodAttributes.PinvokeImpl)
        && method.Name is not (nameof(ToString) or "PrintMembers" or "Deconstruct" or nameof(Equals)
            or nameof(GetHashCode) or "op_Equality" or "op_Inequality" or "get_EqualityContract");
}
