fn main() -> trunkline_proto_build::Result {
    trunkline_proto_build::facts()
}
