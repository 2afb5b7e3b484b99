namespace TimeMachine.Api.Endpoints;

/// <summary>Documents the error codes of an operation, in addition to those that all operations have.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class ErrorsAttribute(params string[] codes) : Attribute
{
    public IReadOnlyList<string> Codes => codes;
}
