using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Api.Tests.Access.Tokens;

/// <summary>A signing key whose public half is in a file. It stands in for an issuer that is never called.</summary>
internal sealed class KeyFile : IDisposable
{
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly string _id;

    public KeyFile(string id = "1")
    {
        _id = id;
        var point = _key.ExportParameters(includePrivateParameters: false).Q;
        Json = $$"""
            {"keys":[{"kty":"EC","crv":"P-256","kid":"{{id}}",
              "x":"{{Base64Url.EncodeToString(point.X)}}","y":"{{Base64Url.EncodeToString(point.Y)}}"}]}
            """;
        File.WriteAllText(Name, Json);
    }

    public string Name { get; } = Path.GetTempFileName();

    public string Json { get; }

    public static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));

    public string Sign(string json, string? keyId = null)
    {
        var claims = JsonNode.Parse(json)!.AsObject();
        claims.TryAdd("sub", "caller");
        claims.TryAdd("exp", SignInHost.NowSeconds + 60);
        var text = Encode($$"""{"alg":"ES256","kid":"{{keyId ?? _id}}"}""") + "." + Encode(claims.ToJsonString());
        var signature = _key.SignData(Encoding.ASCII.GetBytes(text), HashAlgorithmName.SHA256);
        return $"{text}.{Base64Url.EncodeToString(signature)}";
    }

    public void Dispose()
    {
        _key.Dispose();
        File.Delete(Name);
    }
}
