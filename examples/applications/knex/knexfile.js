// The settings of `knex migrate:latest`.
module.exports = { client: "pg", connection: process.env.DATABASE_URL };
