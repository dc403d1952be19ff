package codepath

import (
	"fmt"
	"path/filepath"

	"qianma/cluster/node"
	"qianma/display/internal/service/keyring"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// PersonKey is the name of the file with the key that hashes documents to pseudonyms.
const PersonKey = "person.key"

// Secrets are the keys that a display or code server must have been given.
type Secrets struct {
	Hasher *identity.Hasher
	Vault  *vault.Vault
	Keys   *keyring.Keyring
}

// LoadSecrets reads the keys from the directory cfg.Secrets.
func LoadSecrets(cfg node.Config) (s Secrets, err error) {
	if s.Hasher, err = identity.LoadHasher(filepath.Join(cfg.Secrets, PersonKey)); err != nil {
		return s, fmt.Errorf("the province's secret of pseudonyms: %w", err)
	}
	if s.Vault, err = vault.Load(filepath.Join(cfg.Secrets, vault.KeyFile)); err != nil {
		return s, fmt.Errorf("the province's secret of names: %w", err)
	}
	s.Keys, err = keyring.Open(cfg.Secrets, cfg.Carrier)
	return s, err
}
