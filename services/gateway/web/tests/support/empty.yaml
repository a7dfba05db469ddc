# An operator that has set up nothing yet. scene.ts replaces the time zone.
operator:
  id: opr_northwind
  name: Northwind
  time_zone: Europe/Berlin

api_keys:
  - { name: operator, key_sha256: 4a7c449d22a99026fac16a47621ff68792ff589f72334ea3950ce186a5615e9a }

people:
  - { login: ada, name: Ada, role: administrator }
