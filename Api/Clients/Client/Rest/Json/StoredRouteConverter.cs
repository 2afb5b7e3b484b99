using System.Text.Json.Nodes;

namespace TimeMachine.Client;

/// <summary>A route's response has its settings and its other fields in one object.</summary>
internal sealed class StoredRouteConverter : JsonConverter<StoredRoute>
{
    public override StoredRoute Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var json = JsonNode.Parse(ref reader) as JsonObject ?? throw new JsonException("A route must be an object.");
        var head = json.Deserialize(ClientJson.Default.RouteHead)!;

        // A request has PEM texts under these names, but a response only describes the certificates.
        json.Remove("authorities");
        json.Remove("client_certificate");
        var spec = json.Deserialize(ClientJson.Default.RouteSpec)!;
        return new StoredRoute(head.Id, head.Version, spec, head.SecretCount, head.Deleting)
        {
            Database = head.Db,
            Authorities = head.Authorities,
            ClientCertificate = head.ClientCertificate,
            IsOpenNow = head.OpenNow,
            OpensAt = head.OpensAt,
            ClosesAt = head.ClosesAt,
            GivesUp = head.GivesUp,
            IsPausedByRestore = head.PausedByRestore ?? false,
        };
    }

    public override void Write(Utf8JsonWriter writer, StoredRoute value, JsonSerializerOptions options)
    {
        var head = new RouteHead(value.Id, value.Version, value.SecretCount, value.IsDeleting)
        {
            Db = value.Database,
            Authorities = value.Authorities,
            ClientCertificate = value.ClientCertificate,
            OpenNow = value.IsOpenNow,
            OpensAt = value.OpensAt,
            ClosesAt = value.ClosesAt,
            GivesUp = value.GivesUp,
            PausedByRestore = value.IsPausedByRestore ? true : null,
        };
        var json = value.Spec.ToJson();
        foreach (var (name, field) in JsonSerializer.SerializeToNode(head, ClientJson.Default.RouteHead)!.AsObject())
        {
            json[name] = field?.DeepClone();
        }

        json.WriteTo(writer);
    }
}
