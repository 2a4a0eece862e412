"""The job that the template names."""

import billing

billing.main("plain")
