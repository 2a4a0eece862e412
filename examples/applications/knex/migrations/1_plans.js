/** @param {import("knex").Knex} knex */
exports.up = async (knex) => {
  await knex.schema.createTable("plans", (table) => table.text("name"));
  await knex("plans").insert({ name: "free" });
};

/** @param {import("knex").Knex} knex */
exports.down = (knex) => knex.schema.dropTable("plans");
