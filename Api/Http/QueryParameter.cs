using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.AspNetCore.Mvc;

namespace TimeMachine.Api.Http;

/// <summary>A query parameter that an operation accepts.</summary>
/// <param name="Name">Its name in the query.</param>
/// <param name="Type">The type that the handler receives.</param>
/// <param name="Attributes">Its description and its rules.</param>
internal sealed record QueryParameter(string Name, Type Type, Attribute[] Attributes)
{
    /// <summary>Returns the query parameters that one parameter of a handler stands for. There may be none.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Reflected.xml keeps these types.")]
    public static IEnumerable<QueryParameter> AllOf(ParameterInfo parameter) =>
        parameter.IsDefined(typeof(AsParametersAttribute))
            ? parameter.ParameterType.GetProperties()
                .SelectMany(static one => Of(one.Name, one.PropertyType, [.. one.GetCustomAttributes()]))
            : Of(parameter.Name!, parameter.ParameterType, [.. parameter.GetCustomAttributes()]);

    public T? Find<T>()
        where T : Attribute => Attributes.OfType<T>().FirstOrDefault();

    private static IEnumerable<QueryParameter> Of(string name, Type type, Attribute[] attributes) =>
        attributes.OfType<FromQueryAttribute>().Select(from => new QueryParameter(from.Name ?? name, type, attributes));
}
