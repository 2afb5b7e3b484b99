# The .NET reference leaves out the code that Orleans and the compiler generate, and the members of every object.
apiRules:
  - exclude:
      uidRegex: ^OrleansCodeGen
  - exclude:
      uidRegex: \.(Deconstruct|Equals|GetHashCode|ToString|op_Equality|op_Inequality)\b
      type: Method
  - exclude:
      uidRegex: ^System\.(Object|ValueType)$
      type: Type
