module dwcp.internal/sdk

go 1.19
