-- A room is an account with an item in the collection 'room'. This finds the rooms in which an address has an affiliation.
CREATE INDEX item_of_affiliate ON item (key, owner) WHERE collection = 'affiliation';
