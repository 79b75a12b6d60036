module dwcp.internal/controller

go 1.19

require dwcp.internal/sdk v0.4.0

replace dwcp.internal/sdk => ../go
